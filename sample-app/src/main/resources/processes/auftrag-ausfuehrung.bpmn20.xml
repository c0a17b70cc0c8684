<?xml version="1.0" encoding="UTF-8"?>
<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
    xmlns:flowable="http://flowable.org/bpmn"
    xmlns:bpmndi="http://www.omg.org/spec/BPMN/20100524/DI"
    xmlns:dc="http://www.omg.org/spec/DD/20100524/DC"
    xmlns:di="http://www.omg.org/spec/DD/20100524/DI"
    targetNamespace="https://flowablepubsub.github.io/sample">
  <process id="auftrag-ausfuehrung" name="Auftrag ausführen">
    <startEvent id="start"/>
    <sequenceFlow id="flow1" sourceRef="start" targetRef="auftragUebergeben"/>

    <startEvent id="auftragErteilt" name="Großer Auftrag erteilt">
      <extensionElements>
        <flowable:eventType>auftragErteilt</flowable:eventType>
        <flowable:eventOutParameter source="auftragId" target="auftragId"/>
        <flowable:eventOutParameter source="positionen" target="positionen"/>
      </extensionElements>
    </startEvent>
    <sequenceFlow id="flow2" sourceRef="auftragErteilt" targetRef="auftragUebergeben"/>

    <serviceTask id="auftragUebergeben" name="Auftrag übergeben" flowable:type="send-event">
      <extensionElements>
        <flowable:eventType>auftragUebergeben</flowable:eventType>
        <flowable:eventInParameter source="${auftragId}" target="auftragId"/>
        <flowable:eventInParameter source="${positionen}" target="positionen"/>
        <flowable:channelKey>auftraege</flowable:channelKey>
      </extensionElements>
    </serviceTask>
    <sequenceFlow id="flow3" sourceRef="auftragUebergeben" targetRef="wartenAufAbschluss"/>

    <intermediateCatchEvent id="wartenAufAbschluss" name="Warten auf Abschluss">
      <extensionElements>
        <flowable:eventType>auftragAbgeschlossen</flowable:eventType>
        <flowable:eventCorrelationParameter name="auftragId" value="${auftragId}"/>
        <flowable:eventOutParameter source="erledigtePositionen" target="erledigtePositionen"/>
      </extensionElements>
    </intermediateCatchEvent>
    <sequenceFlow id="flow4" sourceRef="wartenAufAbschluss" targetRef="rechnungStellen"/>

    <!-- Asynchronous, so that a failing invoice never undoes the delivery of the message. -->
    <serviceTask id="rechnungStellen" name="Rechnung stellen" flowable:async="true"
        flowable:delegateExpression="${rechnungStellen}"/>
    <sequenceFlow id="flow5" sourceRef="rechnungStellen" targetRef="ende"/>
    <endEvent id="ende"/>
  </process>

  <bpmndi:BPMNDiagram>
    <bpmndi:BPMNPlane bpmnElement="auftrag-ausfuehrung">
      <bpmndi:BPMNShape bpmnElement="start"><dc:Bounds x="60" y="42" width="36" height="36"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="auftragErteilt"><dc:Bounds x="60" y="112" width="36" height="36"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="auftragUebergeben"><dc:Bounds x="160" y="25" width="110" height="70"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="wartenAufAbschluss"><dc:Bounds x="340" y="42" width="36" height="36"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="rechnungStellen"><dc:Bounds x="446" y="25" width="110" height="70"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="ende"><dc:Bounds x="620" y="42" width="36" height="36"/></bpmndi:BPMNShape>
      <bpmndi:BPMNEdge bpmnElement="flow1"><di:waypoint x="96" y="60"/><di:waypoint x="160" y="60"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="flow2"><di:waypoint x="96" y="130"/><di:waypoint x="215" y="130"/><di:waypoint x="215" y="95"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="flow3"><di:waypoint x="270" y="60"/><di:waypoint x="340" y="60"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="flow4"><di:waypoint x="376" y="60"/><di:waypoint x="446" y="60"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="flow5"><di:waypoint x="556" y="60"/><di:waypoint x="620" y="60"/></bpmndi:BPMNEdge>
    </bpmndi:BPMNPlane>
  </bpmndi:BPMNDiagram>
</definitions>
