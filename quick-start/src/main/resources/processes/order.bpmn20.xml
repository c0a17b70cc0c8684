<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="orders">
  <process id="order-fulfilment">
    <startEvent id="start"/>
    <sequenceFlow sourceRef="start" targetRef="waitForCompletion"/>
    <intermediateCatchEvent id="waitForCompletion">
      <extensionElements>
        <flowable:eventType>orderCompleted</flowable:eventType>
        <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
      </extensionElements>
    </intermediateCatchEvent>
    <sequenceFlow sourceRef="waitForCompletion" targetRef="createInvoice"/>
    <userTask id="createInvoice"/>
  </process>
</definitions>
