<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn"
    xmlns:bpmndi="http://www.omg.org/spec/BPMN/20100524/DI" xmlns:dc="http://www.omg.org/spec/DD/20100524/DC"
    xmlns:di="http://www.omg.org/spec/DD/20100524/DI" targetNamespace="shop">
  <collaboration id="logistics">
    <participant id="pool" name="Logistics" processRef="shipping"/>
  </collaboration>
  <process id="shipping" name="Shipping">
    <laneSet>
      <lane id="dispatch" name="Dispatch"/>
    </laneSet>
    <startEvent id="start"/>
    <exclusiveGateway id="needed" name="Anything to ship?" default="needed-book"/>
    <serviceTask id="book" name="Book the carrier" flowable:type="send-event" flowable:triggerable="true">
      <extensionElements>
        <flowable:eventType>carrierRequested</flowable:eventType>
        <flowable:eventInParameter source="${orderId}" target="orderId"/>
        <flowable:channelKey>carrier</flowable:channelKey>
        <flowable:triggerEventType>carrierBooked</flowable:triggerEventType>
        <flowable:triggerEventCorrelationParameter name="orderId" value="${orderId}"/>
        <flowable:failedJobRetryTimeCycle>R2/PT1H</flowable:failedJobRetryTimeCycle>
      </extensionElements>
    </serviceTask>
    <subProcess id="prepare" name="Prepare the parcel">
      <startEvent id="begin"/>
      <userTask id="pack" name="Pack"/>
      <sequenceFlow sourceRef="begin" targetRef="pack"/>
    </subProcess>
    <endEvent id="shipped" name="Shipped"/>
    <sequenceFlow id="start-needed" sourceRef="start" targetRef="needed"/>
    <sequenceFlow id="needed-book" sourceRef="needed" targetRef="book"/>
    <sequenceFlow id="book-prepare" sourceRef="book" targetRef="prepare"/>
    <sequenceFlow id="prepare-shipped" sourceRef="prepare" targetRef="shipped"/>
    <sequenceFlow id="needed-shipped" name="No" sourceRef="needed" targetRef="shipped">
      <conditionExpression>${orderId == 'confidential'}</conditionExpression>
    </sequenceFlow>
  </process>
  <bpmndi:BPMNDiagram>
    <bpmndi:BPMNPlane bpmnElement="logistics">
      <bpmndi:BPMNShape bpmnElement="pool"><dc:Bounds x="0" y="0" width="740" height="170"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="dispatch"><dc:Bounds x="30" y="0" width="710" height="170"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="start"><dc:Bounds x="90" y="52" width="36" height="36"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="needed"><dc:Bounds x="180" y="45" width="50" height="50"/><bpmndi:BPMNLabel><dc:Bounds x="160" y="22" width="100" height="14"/></bpmndi:BPMNLabel></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="book"><dc:Bounds x="290" y="35" width="120" height="70"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="prepare" isExpanded="false"><dc:Bounds x="470" y="35" width="120" height="70"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="shipped"><dc:Bounds x="650" y="52" width="36" height="36"/><bpmndi:BPMNLabel><dc:Bounds x="640" y="30" width="56" height="14"/></bpmndi:BPMNLabel></bpmndi:BPMNShape>
      <bpmndi:BPMNEdge bpmnElement="start-needed"><di:waypoint x="126" y="70"/><di:waypoint x="180" y="70"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="needed-book"><di:waypoint x="230" y="70"/><di:waypoint x="290" y="70"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="book-prepare"><di:waypoint x="410" y="70"/><di:waypoint x="470" y="70"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="prepare-shipped"><di:waypoint x="590" y="70"/><di:waypoint x="650" y="70"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="needed-shipped"><di:waypoint x="205" y="95"/><di:waypoint x="205" y="145"/><di:waypoint x="668" y="145"/><di:waypoint x="668" y="88"/></bpmndi:BPMNEdge>
    </bpmndi:BPMNPlane>
  </bpmndi:BPMNDiagram>
</definitions>
