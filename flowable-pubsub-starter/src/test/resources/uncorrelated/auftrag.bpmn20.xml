<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="auftrag">
  <process id="auftrag-ausfuehrung">
    <startEvent id="start"/>
    <sequenceFlow sourceRef="start" targetRef="warten"/>
    <intermediateCatchEvent id="warten">
      <extensionElements>
        <flowable:eventType>auftragAbgeschlossen</flowable:eventType>
      </extensionElements>
    </intermediateCatchEvent>
  </process>
</definitions>
