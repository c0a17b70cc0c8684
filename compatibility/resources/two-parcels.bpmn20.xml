<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="orders">
  <!-- No gateway joins the two branches: the subprocess ends with the last of them. -->
  <process id="twoParcels">
    <startEvent id="start"/>
    <sequenceFlow sourceRef="start" targetRef="shipping"/>
    <subProcess id="shipping">
      <startEvent id="packed"/>
      <sequenceFlow sourceRef="packed" targetRef="fork"/>
      <parallelGateway id="fork"/>
      <sequenceFlow sourceRef="fork" targetRef="first"/>
      <intermediateCatchEvent id="first">
        <extensionElements>
          <flowable:eventType>itemShipped</flowable:eventType>
          <flowable:eventCorrelationParameter name="order" value="parcel1"/>
        </extensionElements>
      </intermediateCatchEvent>
      <sequenceFlow sourceRef="first" targetRef="shipped"/>
      <sequenceFlow sourceRef="fork" targetRef="second"/>
      <intermediateCatchEvent id="second">
        <extensionElements>
          <flowable:eventType>itemShipped</flowable:eventType>
          <flowable:eventCorrelationParameter name="order" value="parcel2"/>
        </extensionElements>
      </intermediateCatchEvent>
      <sequenceFlow sourceRef="second" targetRef="shipped"/>
      <endEvent id="shipped"/>
    </subProcess>
    <sequenceFlow sourceRef="shipping" targetRef="invoice"/>
    <userTask id="invoice"/>
  </process>
</definitions>
