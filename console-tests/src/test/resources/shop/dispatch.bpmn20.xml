<?xml version="1.0" encoding="UTF-8"?>
<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn"
             xmlns:bpmndi="http://www.omg.org/spec/BPMN/20100524/DI" xmlns:dc="http://www.omg.org/spec/DD/20100524/DC"
             xmlns:di="http://www.omg.org/spec/DD/20100524/DI" targetNamespace="shop">
  <!-- The join is missing on purpose, so two tokens wait for one message. -->
  <process id="dispatch" name="Dispatch">
    <startEvent id="start"/>
    <parallelGateway id="fork"/>
    <serviceTask id="pack" name="Pack the goods" flowable:expression="${true}"/>
    <serviceTask id="label" name="Print the label" flowable:expression="${true}"/>
    <intermediateCatchEvent id="booked" name="Carrier booked"><extensionElements>
      <flowable:eventType>carrierBooked</flowable:eventType>
      <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
    </extensionElements></intermediateCatchEvent>
    <serviceTask id="invoice" name="Send the invoice" flowable:expression="${true}"/>
    <endEvent id="end"/>
    <sequenceFlow id="start-fork" sourceRef="start" targetRef="fork"/>
    <sequenceFlow id="fork-pack" sourceRef="fork" targetRef="pack"/>
    <sequenceFlow id="fork-label" sourceRef="fork" targetRef="label"/>
    <sequenceFlow id="pack-booked" sourceRef="pack" targetRef="booked"/>
    <sequenceFlow id="label-booked" sourceRef="label" targetRef="booked"/>
    <sequenceFlow id="booked-invoice" sourceRef="booked" targetRef="invoice"/>
    <sequenceFlow id="invoice-end" sourceRef="invoice" targetRef="end"/>
  </process>
  <bpmndi:BPMNDiagram><bpmndi:BPMNPlane bpmnElement="dispatch">
    <bpmndi:BPMNShape bpmnElement="start"><dc:Bounds x="40" y="77" width="36" height="36"/></bpmndi:BPMNShape>
    <bpmndi:BPMNShape bpmnElement="fork"><dc:Bounds x="120" y="75" width="40" height="40"/></bpmndi:BPMNShape>
    <bpmndi:BPMNShape bpmnElement="pack"><dc:Bounds x="210" y="20" width="110" height="60"/></bpmndi:BPMNShape>
    <bpmndi:BPMNShape bpmnElement="label"><dc:Bounds x="210" y="110" width="110" height="60"/></bpmndi:BPMNShape>
    <bpmndi:BPMNShape bpmnElement="booked"><dc:Bounds x="400" y="77" width="36" height="36"/></bpmndi:BPMNShape>
    <bpmndi:BPMNShape bpmnElement="invoice"><dc:Bounds x="500" y="65" width="110" height="60"/></bpmndi:BPMNShape>
    <bpmndi:BPMNShape bpmnElement="end"><dc:Bounds x="660" y="77" width="36" height="36"/></bpmndi:BPMNShape>
    <bpmndi:BPMNEdge bpmnElement="start-fork"><di:waypoint x="76" y="95"/><di:waypoint x="120" y="95"/></bpmndi:BPMNEdge>
    <bpmndi:BPMNEdge bpmnElement="fork-pack"><di:waypoint x="140" y="75"/><di:waypoint x="140" y="50"/><di:waypoint x="210" y="50"/></bpmndi:BPMNEdge>
    <bpmndi:BPMNEdge bpmnElement="fork-label"><di:waypoint x="140" y="115"/><di:waypoint x="140" y="140"/><di:waypoint x="210" y="140"/></bpmndi:BPMNEdge>
    <bpmndi:BPMNEdge bpmnElement="pack-booked"><di:waypoint x="320" y="50"/><di:waypoint x="360" y="50"/><di:waypoint x="360" y="95"/><di:waypoint x="400" y="95"/></bpmndi:BPMNEdge>
    <bpmndi:BPMNEdge bpmnElement="label-booked"><di:waypoint x="320" y="140"/><di:waypoint x="360" y="140"/><di:waypoint x="360" y="95"/><di:waypoint x="400" y="95"/></bpmndi:BPMNEdge>
    <bpmndi:BPMNEdge bpmnElement="booked-invoice"><di:waypoint x="436" y="95"/><di:waypoint x="500" y="95"/></bpmndi:BPMNEdge>
    <bpmndi:BPMNEdge bpmnElement="invoice-end"><di:waypoint x="610" y="95"/><di:waypoint x="660" y="95"/></bpmndi:BPMNEdge>
  </bpmndi:BPMNPlane></bpmndi:BPMNDiagram>
</definitions>
