<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="orders">
  <process id="order">
    <startEvent id="start"/>
    <sequenceFlow sourceRef="start" targetRef="wait"/>
    <intermediateCatchEvent id="wait">
      <extensionElements>
        <flowable:eventType>orderCompleted</flowable:eventType>
        <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
      </extensionElements>
    </intermediateCatchEvent>
    <sequenceFlow sourceRef="wait" targetRef="send"/>
    <serviceTask id="send" flowable:type="send-event">
      <extensionElements>
        <flowable:eventType>invoiceDue</flowable:eventType>
        <flowable:channelKey>invoices</flowable:channelKey>
        <flowable:eventInParameter source="${orderId}" target="orderId"/>
      </extensionElements>
    </serviceTask>
    <sequenceFlow sourceRef="send" targetRef="end"/>
    <endEvent id="end"/>
  </process>
</definitions>
