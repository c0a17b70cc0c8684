<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="orders">
  <!-- Appends each item to the variable "shipped", so a second delivery shows. Fails while that variable is missing. -->
  <process id="order">
    <startEvent id="start"/>
    <sequenceFlow sourceRef="start" targetRef="wait"/>
    <intermediateCatchEvent id="wait">
      <extensionElements>
        <flowable:eventType>itemShipped</flowable:eventType>
        <flowable:eventCorrelationParameter name="order" value="${order}"/>
        <flowable:eventOutParameter source="item" target="item"/>
      </extensionElements>
    </intermediateCatchEvent>
    <sequenceFlow sourceRef="wait" targetRef="record"/>
    <serviceTask id="record" flowable:expression="${shipped.concat(item).concat(';')}" flowable:resultVariableName="shipped"/>
    <sequenceFlow sourceRef="record" targetRef="wait"/>
  </process>
</definitions>
