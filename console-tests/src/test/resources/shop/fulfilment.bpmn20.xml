<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn"
    xmlns:bpmndi="http://www.omg.org/spec/BPMN/20100524/DI" xmlns:dc="http://www.omg.org/spec/DD/20100524/DC"
    xmlns:di="http://www.omg.org/spec/DD/20100524/DI" targetNamespace="shop">
  <process id="fulfilment" name="Order fulfilment">
    <documentation>Confidential notes</documentation>
    <startEvent id="placed" name="Order placed">
      <extensionElements>
        <flowable:eventType>orderPlaced</flowable:eventType>
        <flowable:eventOutParameter source="orderId" target="orderId"/>
      </extensionElements>
    </startEvent>
    <parallelGateway id="fork"/>
    <serviceTask id="reserve" name="Reserve the stock in the warehouse" flowable:async="true" flowable:delegateExpression="${warehouse}">
      <extensionElements>
        <flowable:failedJobRetryTimeCycle>R2/PT1H</flowable:failedJobRetryTimeCycle>
      </extensionElements>
    </serviceTask>
    <intermediateCatchEvent id="paid" name="Payment received">
      <extensionElements>
        <flowable:eventType>paymentReceived</flowable:eventType>
        <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
      </extensionElements>
    </intermediateCatchEvent>
    <callActivity id="ship" name="Ship the parcel" calledElement="shipping" flowable:inheritVariables="true"/>
    <boundaryEvent id="late" name="After 3 days" attachedToRef="ship" cancelActivity="false">
      <timerEventDefinition><timeDuration>P3D</timeDuration></timerEventDefinition>
    </boundaryEvent>
    <endEvent id="escalated" name="Escalated"/>
    <parallelGateway id="join"/>
    <intermediateCatchEvent id="returns" name="Return period">
      <timerEventDefinition><timeDuration>P14D</timeDuration></timerEventDefinition>
    </intermediateCatchEvent>
    <endEvent id="fulfilled" name="Fulfilled"/>
    <sequenceFlow id="placed-fork" sourceRef="placed" targetRef="fork"/>
    <sequenceFlow id="fork-reserve" sourceRef="fork" targetRef="reserve"/>
    <sequenceFlow id="fork-paid" sourceRef="fork" targetRef="paid"/>
    <sequenceFlow id="fork-ship" sourceRef="fork" targetRef="ship"/>
    <sequenceFlow id="reserve-join" sourceRef="reserve" targetRef="join"/>
    <sequenceFlow id="paid-join" sourceRef="paid" targetRef="join"/>
    <sequenceFlow id="ship-join" sourceRef="ship" targetRef="join"/>
    <sequenceFlow id="late-escalated" sourceRef="late" targetRef="escalated"/>
    <sequenceFlow id="join-returns" sourceRef="join" targetRef="returns"/>
    <sequenceFlow id="returns-fulfilled" sourceRef="returns" targetRef="fulfilled"/>
    <subProcess id="cancellation" name="Cancellation" triggeredByEvent="true">
      <startEvent id="cancelled" name="Order cancelled" isInterrupting="true">
        <extensionElements>
          <flowable:eventType>orderCancelled</flowable:eventType>
          <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
        </extensionElements>
      </startEvent>
      <userTask id="refund" name="Refund the payment" flowable:candidateGroups="confidential-group"/>
      <endEvent id="refunded"/>
      <sequenceFlow id="cancelled-refund" sourceRef="cancelled" targetRef="refund"/>
      <sequenceFlow id="refund-refunded" sourceRef="refund" targetRef="refunded"/>
    </subProcess>
  </process>
  <bpmndi:BPMNDiagram>
    <bpmndi:BPMNPlane bpmnElement="fulfilment">
      <bpmndi:BPMNShape bpmnElement="placed"><dc:Bounds x="40" y="132" width="36" height="36"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="fork"><dc:Bounds x="130" y="125" width="50" height="50"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="reserve"><dc:Bounds x="230" y="10" width="120" height="70"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="paid"><dc:Bounds x="272" y="132" width="36" height="36"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="ship"><dc:Bounds x="230" y="215" width="120" height="70"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="late"><dc:Bounds x="302" y="267" width="36" height="36"/><bpmndi:BPMNLabel><dc:Bounds x="235" y="300" width="70" height="14"/></bpmndi:BPMNLabel></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="escalated"><dc:Bounds x="410" y="302" width="36" height="36"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="join"><dc:Bounds x="400" y="125" width="50" height="50"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="returns"><dc:Bounds x="510" y="132" width="36" height="36"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="fulfilled"><dc:Bounds x="610" y="132" width="36" height="36"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="cancellation" isExpanded="true"><dc:Bounds x="560" y="215" width="380" height="130"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="cancelled"><dc:Bounds x="600" y="262" width="36" height="36"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="refund"><dc:Bounds x="690" y="245" width="120" height="70"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="refunded"><dc:Bounds x="864" y="262" width="36" height="36"/></bpmndi:BPMNShape>
      <bpmndi:BPMNEdge bpmnElement="placed-fork"><di:waypoint x="76" y="150"/><di:waypoint x="130" y="150"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="fork-reserve"><di:waypoint x="155" y="125"/><di:waypoint x="155" y="45"/><di:waypoint x="230" y="45"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="fork-paid"><di:waypoint x="180" y="150"/><di:waypoint x="272" y="150"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="fork-ship"><di:waypoint x="155" y="175"/><di:waypoint x="155" y="250"/><di:waypoint x="230" y="250"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="reserve-join"><di:waypoint x="350" y="45"/><di:waypoint x="425" y="45"/><di:waypoint x="425" y="125"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="paid-join"><di:waypoint x="308" y="150"/><di:waypoint x="400" y="150"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="ship-join"><di:waypoint x="350" y="250"/><di:waypoint x="425" y="250"/><di:waypoint x="425" y="175"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="late-escalated"><di:waypoint x="320" y="303"/><di:waypoint x="320" y="320"/><di:waypoint x="410" y="320"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="join-returns"><di:waypoint x="450" y="150"/><di:waypoint x="510" y="150"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="returns-fulfilled"><di:waypoint x="546" y="150"/><di:waypoint x="610" y="150"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="cancelled-refund"><di:waypoint x="636" y="280"/><di:waypoint x="690" y="280"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="refund-refunded"><di:waypoint x="810" y="280"/><di:waypoint x="864" y="280"/></bpmndi:BPMNEdge>
    </bpmndi:BPMNPlane>
  </bpmndi:BPMNDiagram>
</definitions>
