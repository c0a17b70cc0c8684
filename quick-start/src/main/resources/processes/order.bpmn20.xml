<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="orders">
  <process id="order-fulfilment">
    <startEvent id="start" name="Order placed"/>
    <sequenceFlow id="after-start" sourceRef="start" targetRef="waitForCompletion"/>
    <receiveTask id="waitForCompletion" name="Await completion">
      <extensionElements>
        <flowable:eventType>orderCompleted</flowable:eventType>
        <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
      </extensionElements>
    </receiveTask>
    <sequenceFlow id="after-waitForCompletion" sourceRef="waitForCompletion" targetRef="createInvoice"/>
    <userTask id="createInvoice" name="Create invoice"/>
  </process>
  <bpmndi:BPMNDiagram xmlns:bpmndi="http://www.omg.org/spec/BPMN/20100524/DI" xmlns:dc="http://www.omg.org/spec/DD/20100524/DC" xmlns:di="http://www.omg.org/spec/DD/20100524/DI">
    <bpmndi:BPMNPlane bpmnElement="order-fulfilment">
      <bpmndi:BPMNShape bpmnElement="start"><dc:Bounds x="40" y="65" width="30" height="30"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="waitForCompletion"><dc:Bounds x="130" y="40" width="120" height="80"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="createInvoice"><dc:Bounds x="300" y="40" width="120" height="80"/></bpmndi:BPMNShape>
      <bpmndi:BPMNEdge bpmnElement="after-start"><di:waypoint x="70" y="80"/><di:waypoint x="130" y="80"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="after-waitForCompletion"><di:waypoint x="250" y="80"/><di:waypoint x="300" y="80"/></bpmndi:BPMNEdge>
    </bpmndi:BPMNPlane>
  </bpmndi:BPMNDiagram>
</definitions>
