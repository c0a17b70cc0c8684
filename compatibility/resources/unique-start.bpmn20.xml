<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="orders">
  <process id="invoice">
    <startEvent id="start">
      <extensionElements>
        <flowable:eventType>itemShipped</flowable:eventType>
        <flowable:startEventCorrelationConfiguration>storeAsUniqueReferenceId</flowable:startEventCorrelationConfiguration>
      </extensionElements>
    </startEvent>
    <sequenceFlow sourceRef="start" targetRef="send"/>
    <userTask id="send"/>
  </process>
</definitions>
