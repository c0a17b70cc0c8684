<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn"
    xmlns:bpmndi="http://www.omg.org/spec/BPMN/20100524/DI" xmlns:dc="http://www.omg.org/spec/DD/20100524/DC"
    xmlns:di="http://www.omg.org/spec/DD/20100524/DI" targetNamespace="orders">
  <!-- Has a wait, a failing job and a send at once. Its misnamed parameter gives the model check a finding. -->
  <process id="invoice" name="Invoice">
    <startEvent id="start"/>
    <sequenceFlow id="toWait" sourceRef="start" targetRef="wait"/>
    <intermediateCatchEvent id="wait" name="Shipped">
      <extensionElements>
        <flowable:eventType>itemShipped</flowable:eventType>
        <flowable:eventCorrelationParameter name="order" value="${order}"/>
      </extensionElements>
    </intermediateCatchEvent>
    <sequenceFlow id="toPaid" sourceRef="wait" targetRef="paid"/>
    <intermediateCatchEvent id="paid">
      <extensionElements>
        <flowable:eventType>itemShipped</flowable:eventType>
        <flowable:eventCorrelationParameter name="misnamed" value="${order}"/>
      </extensionElements>
    </intermediateCatchEvent>
    <sequenceFlow id="toBill" sourceRef="start" targetRef="bill"/>
    <serviceTask id="bill" name="Bill" flowable:async="true" flowable:expression="${missing}"/>
    <sequenceFlow id="toSend" sourceRef="start" targetRef="send"/>
    <serviceTask id="send" name="Send" flowable:type="send-event">
      <extensionElements>
        <flowable:eventType>itemShipped</flowable:eventType>
        <flowable:channelKey>invoices</flowable:channelKey>
        <flowable:eventInParameter source="${order}" target="order"/>
      </extensionElements>
    </serviceTask>
  </process>
  <bpmndi:BPMNDiagram>
    <bpmndi:BPMNPlane bpmnElement="invoice">
      <bpmndi:BPMNShape bpmnElement="start"><dc:Bounds x="0" y="0" width="30" height="30"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="wait"><dc:Bounds x="100" y="0" width="30" height="30"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="paid"><dc:Bounds x="200" y="0" width="30" height="30"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="bill"><dc:Bounds x="100" y="100" width="90" height="60"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="send"><dc:Bounds x="100" y="200" width="90" height="60"/></bpmndi:BPMNShape>
      <bpmndi:BPMNEdge bpmnElement="toWait"><di:waypoint x="30" y="15"/><di:waypoint x="100" y="15"/></bpmndi:BPMNEdge>
    </bpmndi:BPMNPlane>
  </bpmndi:BPMNDiagram>
</definitions>
