<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="orders">
  <!-- Three tokens reach one wait. -->
  <process id="doubleToken">
    <startEvent id="start"/>
    <sequenceFlow sourceRef="start" targetRef="wait"/>
    <sequenceFlow sourceRef="start" targetRef="wait"/>
    <sequenceFlow sourceRef="start" targetRef="wait"/>
    <intermediateCatchEvent id="wait">
      <extensionElements>
        <flowable:eventType>itemShipped</flowable:eventType>
        <flowable:eventCorrelationParameter name="order" value="${order}"/>
      </extensionElements>
    </intermediateCatchEvent>
  </process>
</definitions>
