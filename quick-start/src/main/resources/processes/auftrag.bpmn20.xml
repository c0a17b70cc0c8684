<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="auftrag">
  <process id="auftrag-ausfuehrung">
    <startEvent id="start"/>
    <sequenceFlow sourceRef="start" targetRef="warteAufAbschluss"/>
    <intermediateCatchEvent id="warteAufAbschluss">
      <extensionElements>
        <flowable:eventType>auftragAbgeschlossen</flowable:eventType>
        <flowable:eventCorrelationParameter name="auftragId" value="${auftragId}"/>
      </extensionElements>
    </intermediateCatchEvent>
    <sequenceFlow sourceRef="warteAufAbschluss" targetRef="rechnungStellen"/>
    <userTask id="rechnungStellen"/>
  </process>
</definitions>
