<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="orders">
  <process id="order-fulfilment">
    <startEvent id="start" name="Order placed">
      <extensionElements>
        <flowable:eventType>orderPlaced</flowable:eventType>
        <flowable:eventOutParameter source="orderId" target="orderId"/>
        <flowable:startEventCorrelationConfiguration>storeAsUniqueReferenceId</flowable:startEventCorrelationConfiguration>
      </extensionElements>
    </startEvent>
    <sequenceFlow id="after-start" sourceRef="start" targetRef="waitForCompletion"/>
    <intermediateCatchEvent id="waitForCompletion" name="Order completed">
      <extensionElements>
        <flowable:eventType>orderCompleted</flowable:eventType>
        <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
      </extensionElements>
    </intermediateCatchEvent>
    <sequenceFlow id="after-waitForCompletion" sourceRef="waitForCompletion" targetRef="createInvoice"/>
    <serviceTask id="createInvoice" name="Create invoice" flowable:type="send-event" flowable:triggerable="true">
      <extensionElements>
        <flowable:executionListener event="start"
            expression="${execution.setVariable('request', vars:getOrDefault('request', 0) + 1)}"/>
        <flowable:eventType>invoiceRequested</flowable:eventType>
        <flowable:eventInParameter source="${orderId}" target="orderId"/>
        <flowable:eventInParameter source="${request}" target="request"/>
        <flowable:channelKey>invoiceRequests</flowable:channelKey>
        <flowable:triggerEventType>invoiceCreated</flowable:triggerEventType>
        <flowable:triggerEventCorrelationParameter name="orderId" value="${orderId}"/>
        <flowable:triggerEventCorrelationParameter name="request" value="${request}"/>
        <flowable:eventOutParameter source="invoiceNumber" target="invoiceNumber"/>
      </extensionElements>
    </serviceTask>
    <boundaryEvent id="noReply" attachedToRef="createInvoice">
      <timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition>
    </boundaryEvent>
    <sequenceFlow id="after-noReply" sourceRef="noReply" targetRef="createInvoice"/>
    <sequenceFlow id="after-createInvoice" sourceRef="createInvoice" targetRef="archiveOrder"/>
    <userTask id="archiveOrder" name="Archive order"/>
    <subProcess id="cancellation" name="Cancellation" triggeredByEvent="true">
      <startEvent id="cancelled" name="Order cancelled" isInterrupting="true">
        <extensionElements>
          <flowable:eventType>orderCancelled</flowable:eventType>
          <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
        </extensionElements>
      </startEvent>
      <sequenceFlow id="after-cancelled" sourceRef="cancelled" targetRef="endCancelled"/>
      <endEvent id="endCancelled"/>
    </subProcess>
  </process>
  <bpmndi:BPMNDiagram xmlns:bpmndi="http://www.omg.org/spec/BPMN/20100524/DI" xmlns:dc="http://www.omg.org/spec/DD/20100524/DC" xmlns:di="http://www.omg.org/spec/DD/20100524/DI">
    <bpmndi:BPMNPlane bpmnElement="order-fulfilment">
      <bpmndi:BPMNShape bpmnElement="start"><dc:Bounds x="40" y="62" width="36" height="36"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="waitForCompletion"><dc:Bounds x="140" y="62" width="36" height="36"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="createInvoice"><dc:Bounds x="240" y="40" width="110" height="80"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="noReply"><dc:Bounds x="302" y="102" width="36" height="36"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="archiveOrder"><dc:Bounds x="410" y="40" width="110" height="80"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="cancellation" isExpanded="true"><dc:Bounds x="40" y="170" width="240" height="110"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="cancelled"><dc:Bounds x="80" y="207" width="36" height="36"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="endCancelled"><dc:Bounds x="200" y="207" width="36" height="36"/></bpmndi:BPMNShape>
      <bpmndi:BPMNEdge bpmnElement="after-start"><di:waypoint x="76" y="80"/><di:waypoint x="140" y="80"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="after-waitForCompletion"><di:waypoint x="176" y="80"/><di:waypoint x="240" y="80"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="after-createInvoice"><di:waypoint x="350" y="80"/><di:waypoint x="410" y="80"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="after-noReply"><di:waypoint x="320" y="138"/><di:waypoint x="320" y="155"/><di:waypoint x="265" y="155"/><di:waypoint x="265" y="120"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="after-cancelled"><di:waypoint x="116" y="225"/><di:waypoint x="200" y="225"/></bpmndi:BPMNEdge>
    </bpmndi:BPMNPlane>
  </bpmndi:BPMNDiagram>
</definitions>
