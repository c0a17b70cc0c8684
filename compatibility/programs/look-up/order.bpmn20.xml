<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" targetNamespace="orders">
  <process id="standard-order">
    <startEvent id="start"/>
    <sequenceFlow sourceRef="start" targetRef="awaitSignature"/>
    <receiveTask id="awaitSignature"/>
    <sequenceFlow sourceRef="awaitSignature" targetRef="awaitShipment"/>
    <receiveTask id="awaitShipment"/>
    <sequenceFlow sourceRef="awaitShipment" targetRef="end"/>
    <endEvent id="end"/>
  </process>
</definitions>
