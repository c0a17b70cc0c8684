<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="orders">
  <process id="order-fulfilment">
    <startEvent id="start">
      <extensionElements>
        <flowable:eventType>orderPlaced</flowable:eventType>
        <flowable:eventOutParameter source="orderId" target="orderId"/>
        <flowable:startEventCorrelationConfiguration>storeAsUniqueReferenceId</flowable:startEventCorrelationConfiguration>
      </extensionElements>
    </startEvent>
    <sequenceFlow sourceRef="start" targetRef="waitForCompletion"/>
    <intermediateCatchEvent id="waitForCompletion">
      <extensionElements>
        <flowable:eventType>orderCompleted</flowable:eventType>
        <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
      </extensionElements>
    </intermediateCatchEvent>
    <sequenceFlow sourceRef="waitForCompletion" targetRef="createInvoice"/>
    <serviceTask id="createInvoice" flowable:type="send-event" flowable:triggerable="true">
      <extensionElements>
        <flowable:eventType>invoiceRequested</flowable:eventType>
        <flowable:eventInParameter source="${orderId}" target="orderId"/>
        <flowable:channelKey>invoiceRequests</flowable:channelKey>
        <flowable:triggerEventType>invoiceCreated</flowable:triggerEventType>
        <flowable:triggerEventCorrelationParameter name="orderId" value="${orderId}"/>
        <flowable:eventOutParameter source="invoiceNumber" target="invoiceNumber"/>
      </extensionElements>
    </serviceTask>
    <sequenceFlow sourceRef="createInvoice" targetRef="archiveOrder"/>
    <userTask id="archiveOrder"/>
    <subProcess id="cancellation" triggeredByEvent="true">
      <startEvent id="cancelled" isInterrupting="true">
        <extensionElements>
          <flowable:eventType>orderCancelled</flowable:eventType>
          <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
        </extensionElements>
      </startEvent>
      <sequenceFlow sourceRef="cancelled" targetRef="endCancelled"/>
      <endEvent id="endCancelled"/>
    </subProcess>
  </process>
</definitions>
