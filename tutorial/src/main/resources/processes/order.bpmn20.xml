<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="orders">
  <process id="order-fulfilment">
    <startEvent id="start" name="Order placed">
      <extensionElements>
        <flowable:eventType>orderPlaced</flowable:eventType>
        <flowable:eventOutParameter source="orderId" target="orderId"/>
      </extensionElements>
    </startEvent>
    <sequenceFlow id="after-start" sourceRef="start" targetRef="waitForCompletion"/>
    <receiveTask id="waitForCompletion" name="Await completion">
      <extensionElements>
        <flowable:eventType>orderCompleted</flowable:eventType>
        <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
      </extensionElements>
    </receiveTask>
    <sequenceFlow id="after-waitForCompletion" sourceRef="waitForCompletion" targetRef="createInvoice"/>
    <serviceTask id="createInvoice" name="Request invoice" flowable:type="send-event">
      <extensionElements>
        <flowable:eventType>invoiceRequested</flowable:eventType>
        <flowable:channelKey>invoiceRequests</flowable:channelKey>
        <flowable:eventInParameter source="${orderId}" target="orderId"/>
      </extensionElements>
    </serviceTask>
    <sequenceFlow id="after-createInvoice" sourceRef="createInvoice" targetRef="waitForInvoice"/>
    <receiveTask id="waitForInvoice" name="Await invoice">
      <extensionElements>
        <flowable:eventType>invoiceCreated</flowable:eventType>
        <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
        <flowable:eventOutParameter source="invoiceNumber" target="invoiceNumber"/>
      </extensionElements>
    </receiveTask>
    <sequenceFlow id="after-waitForInvoice" sourceRef="waitForInvoice" targetRef="archiveOrder"/>
    <userTask id="archiveOrder" name="Archive order"/>
    <boundaryEvent id="cancellation" name="Order cancelled" attachedToRef="waitForCompletion">
      <extensionElements>
        <flowable:eventType>orderCancelled</flowable:eventType>
        <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
      </extensionElements>
    </boundaryEvent>
    <sequenceFlow id="after-cancellation" sourceRef="cancellation" targetRef="cancelled"/>
    <endEvent id="cancelled" name="Cancelled"/>
  </process>
  <bpmndi:BPMNDiagram xmlns:bpmndi="http://www.omg.org/spec/BPMN/20100524/DI" xmlns:dc="http://www.omg.org/spec/DD/20100524/DC" xmlns:di="http://www.omg.org/spec/DD/20100524/DI">
    <bpmndi:BPMNPlane bpmnElement="order-fulfilment">
      <bpmndi:BPMNShape bpmnElement="start"><dc:Bounds x="40" y="65" width="30" height="30"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="waitForCompletion"><dc:Bounds x="130" y="40" width="120" height="80"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="createInvoice"><dc:Bounds x="300" y="40" width="120" height="80"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="waitForInvoice"><dc:Bounds x="470" y="40" width="120" height="80"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="archiveOrder"><dc:Bounds x="640" y="40" width="120" height="80"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="cancellation"><dc:Bounds x="195" y="105" width="30" height="30"/><bpmndi:BPMNLabel><dc:Bounds x="110" y="134" width="90" height="14"/></bpmndi:BPMNLabel></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="cancelled"><dc:Bounds x="300" y="165" width="30" height="30"/></bpmndi:BPMNShape>
      <bpmndi:BPMNEdge bpmnElement="after-start"><di:waypoint x="70" y="80"/><di:waypoint x="130" y="80"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="after-waitForCompletion"><di:waypoint x="250" y="80"/><di:waypoint x="300" y="80"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="after-createInvoice"><di:waypoint x="420" y="80"/><di:waypoint x="470" y="80"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="after-waitForInvoice"><di:waypoint x="590" y="80"/><di:waypoint x="640" y="80"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="after-cancellation"><di:waypoint x="210" y="135"/><di:waypoint x="210" y="180"/><di:waypoint x="300" y="180"/></bpmndi:BPMNEdge>
    </bpmndi:BPMNPlane>
  </bpmndi:BPMNDiagram>
</definitions>
