<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
  <process id="order" name="Order">
    <startEvent id="orderStart"/>
    <receiveTask id="payment" name="Await payment">
      <extensionElements>
        <flowable:eventType>paid</flowable:eventType>
        <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
      </extensionElements>
    </receiveTask>
    <serviceTask id="book" name="Book" flowable:delegateExpression="${book}"/>
    <sequenceFlow id="orderStart-payment" sourceRef="orderStart" targetRef="payment"/>
    <sequenceFlow id="payment-book" sourceRef="payment" targetRef="book"/>
  </process>

  <process id="twice" name="Order with two tokens">
    <startEvent id="twiceStart"/>
    <parallelGateway id="fork"/>
    <task id="detour"/>
    <receiveTask id="twicePayment" name="Await payment">
      <extensionElements>
        <flowable:eventType>paid</flowable:eventType>
        <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
      </extensionElements>
    </receiveTask>
    <serviceTask id="twiceBook" name="Book" flowable:delegateExpression="${book}"/>
    <sequenceFlow id="twiceStart-fork" sourceRef="twiceStart" targetRef="fork"/>
    <sequenceFlow id="fork-twicePayment" sourceRef="fork" targetRef="twicePayment"/>
    <sequenceFlow id="fork-detour" sourceRef="fork" targetRef="detour"/>
    <sequenceFlow id="detour-twicePayment" sourceRef="detour" targetRef="twicePayment"/>
    <sequenceFlow id="twicePayment-twiceBook" sourceRef="twicePayment" targetRef="twiceBook"/>
  </process>

  <process id="job" name="Order with a job">
    <startEvent id="jobStart"/>
    <serviceTask id="jobBook" name="Book" flowable:async="true" flowable:delegateExpression="${book}"/>
    <receiveTask id="jobPayment" name="Await payment">
      <extensionElements>
        <flowable:eventType>paid</flowable:eventType>
        <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
      </extensionElements>
    </receiveTask>
    <sequenceFlow id="jobStart-jobBook" sourceRef="jobStart" targetRef="jobBook"/>
    <sequenceFlow id="jobBook-jobPayment" sourceRef="jobBook" targetRef="jobPayment"/>
  </process>

  <process id="send" name="Order with a send">
    <startEvent id="sendStart"/>
    <serviceTask id="announce" name="Announce" flowable:type="send-event">
      <extensionElements>
        <flowable:eventType>shipped</flowable:eventType>
        <flowable:channelKey>out</flowable:channelKey>
      </extensionElements>
    </serviceTask>
    <sequenceFlow id="sendStart-announce" sourceRef="sendStart" targetRef="announce"/>
  </process>

  <process id="choice" name="Order with a choice">
    <startEvent id="choiceStart"/>
    <eventBasedGateway id="gateway"/>
    <intermediateCatchEvent id="onShipped" name="Shipped">
      <extensionElements>
        <flowable:eventType>shipped</flowable:eventType>
        <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
      </extensionElements>
    </intermediateCatchEvent>
    <intermediateCatchEvent id="onDeclined" name="Declined">
      <extensionElements>
        <flowable:eventType>declined</flowable:eventType>
        <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
      </extensionElements>
    </intermediateCatchEvent>
    <intermediateCatchEvent id="deadline" name="14 days">
      <timerEventDefinition><timeDuration>P14D</timeDuration></timerEventDefinition>
    </intermediateCatchEvent>
    <sequenceFlow id="choiceStart-gateway" sourceRef="choiceStart" targetRef="gateway"/>
    <sequenceFlow id="gateway-onShipped" sourceRef="gateway" targetRef="onShipped"/>
    <sequenceFlow id="gateway-onDeclined" sourceRef="gateway" targetRef="onDeclined"/>
    <sequenceFlow id="gateway-deadline" sourceRef="gateway" targetRef="deadline"/>
  </process>

  <process id="parcels" name="Parcels">
    <startEvent id="parcelsStart"/>
    <subProcess id="parcelsEach" name="Each parcel">
      <multiInstanceLoopCharacteristics flowable:collection="${parcels}" flowable:elementVariable="parcel"/>
      <startEvent id="parcelsBegin"/>
      <sequenceFlow id="parcelsBegin-parcelsWait" sourceRef="parcelsBegin" targetRef="parcelsWait"/>
      <receiveTask id="parcelsWait" name="Await parcel">
        <extensionElements>
          <flowable:eventType>delivered</flowable:eventType>
          <flowable:eventCorrelationParameter name="parcelId" value="${parcel}"/>
        </extensionElements>
      </receiveTask>
      <serviceTask id="parcelsBook" name="Book" flowable:async="true" flowable:delegateExpression="${book}"/>
      <sequenceFlow id="parcelsWait-parcelsBook" sourceRef="parcelsWait" targetRef="parcelsBook"/>
    </subProcess>
    <boundaryEvent id="parcelsCancel" name="Cancellation" attachedToRef="parcelsEach">
      <extensionElements>
        <flowable:eventType>cancelled</flowable:eventType>
        <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
      </extensionElements>
    </boundaryEvent>
    <userTask id="parcelsRefund" name="Refund"/>
    <sequenceFlow id="parcelsStart-parcelsEach" sourceRef="parcelsStart" targetRef="parcelsEach"/>
    <sequenceFlow id="parcelsCancel-parcelsRefund" sourceRef="parcelsCancel" targetRef="parcelsRefund"/>
  </process>

  <process id="indexed" name="Parcels by index">
    <startEvent id="indexedStart"/>
    <subProcess id="indexedEach" name="Each parcel">
      <multiInstanceLoopCharacteristics flowable:collection="${parcels}"/>
      <dataObject id="parcelKey" name="parcel"/>
      <startEvent id="indexedBegin"/>
      <serviceTask id="setParcel" flowable:expression="${parcels[loopCounter]}" flowable:resultVariable="parcel"/>
      <sequenceFlow id="indexedBegin-setParcel" sourceRef="indexedBegin" targetRef="setParcel"/>
      <sequenceFlow id="setParcel-indexedWait" sourceRef="setParcel" targetRef="indexedWait"/>
      <receiveTask id="indexedWait" name="Await parcel">
        <extensionElements>
          <flowable:eventType>delivered</flowable:eventType>
          <flowable:eventCorrelationParameter name="parcelId" value="${parcel}"/>
        </extensionElements>
      </receiveTask>
      <serviceTask id="indexedBook" name="Book" flowable:async="true" flowable:delegateExpression="${book}"/>
      <sequenceFlow id="indexedWait-indexedBook" sourceRef="indexedWait" targetRef="indexedBook"/>
    </subProcess>
    <boundaryEvent id="indexedCancel" name="Cancellation" attachedToRef="indexedEach">
      <extensionElements>
        <flowable:eventType>cancelled</flowable:eventType>
        <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
      </extensionElements>
    </boundaryEvent>
    <userTask id="indexedRefund" name="Refund"/>
    <sequenceFlow id="indexedStart-indexedEach" sourceRef="indexedStart" targetRef="indexedEach"/>
    <sequenceFlow id="indexedCancel-indexedRefund" sourceRef="indexedCancel" targetRef="indexedRefund"/>
  </process>

  <process id="labels" name="Labels">
    <startEvent id="labelsStart"/>
    <serviceTask id="print" name="Print label" flowable:async="true" flowable:delegateExpression="${book}">
      <multiInstanceLoopCharacteristics flowable:collection="${parcels}" flowable:elementVariable="parcel"/>
    </serviceTask>
    <receiveTask id="labelsPayment" name="Await payment">
      <extensionElements>
        <flowable:eventType>paid</flowable:eventType>
        <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
      </extensionElements>
    </receiveTask>
    <sequenceFlow id="labelsStart-print" sourceRef="labelsStart" targetRef="print"/>
    <sequenceFlow id="print-labelsPayment" sourceRef="print" targetRef="labelsPayment"/>
  </process>
</definitions>
