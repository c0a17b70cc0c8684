<?xml version="1.0" encoding="UTF-8"?>
<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn"
    xmlns:bpmndi="http://www.omg.org/spec/BPMN/20100524/DI" xmlns:dc="http://www.omg.org/spec/DD/20100524/DC"
    xmlns:di="http://www.omg.org/spec/DD/20100524/DI" targetNamespace="shop">

  <process id="payment" name="Order">
    <startEvent id="paymentStart"/>
    <receiveTask id="pay" name="Await payment"><extensionElements>
      <flowable:eventType>paid</flowable:eventType>
      <flowable:eventCorrelationParameter name="id" value="${id}"/>
    </extensionElements></receiveTask>
    <serviceTask id="book" name="Book" flowable:async="true" flowable:delegateExpression="${book}"/>
    <sequenceFlow id="paymentStart-pay" sourceRef="paymentStart" targetRef="pay"/>
    <sequenceFlow id="pay-book" sourceRef="pay" targetRef="book"/>
  </process>

  <process id="signature" name="Contract">
    <startEvent id="signatureStart"/>
    <receiveTask id="sign" name="Await signature"><extensionElements>
      <flowable:eventType>signed</flowable:eventType>
      <flowable:eventCorrelationParameter name="id" value="${id}"/>
    </extensionElements></receiveTask>
    <boundaryEvent id="remind" name="Remind" attachedToRef="sign" cancelActivity="false">
      <timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition>
    </boundaryEvent>
    <sequenceFlow id="signatureStart-sign" sourceRef="signatureStart" targetRef="sign"/>
  </process>

  <process id="check" name="Credit check">
    <startEvent id="checkStart"/>
    <receiveTask id="result" name="Await result"><extensionElements>
      <flowable:eventType>checked</flowable:eventType>
      <flowable:eventCorrelationParameter name="id" value="${id}"/>
    </extensionElements></receiveTask>
    <serviceTask id="rate" name="Rate" flowable:delegateExpression="${broken}"/>
    <sequenceFlow id="checkStart-result" sourceRef="checkStart" targetRef="result"/>
    <sequenceFlow id="result-rate" sourceRef="result" targetRef="rate"/>
  </process>

  <process id="reservation" name="Reservation">
    <startEvent id="reservationStart"/>
    <serviceTask id="reserve" name="Reserve" flowable:async="true" flowable:delegateExpression="${broken}"><extensionElements>
      <flowable:failedJobRetryTimeCycle>R1/PT1H</flowable:failedJobRetryTimeCycle>
    </extensionElements></serviceTask>
    <receiveTask id="reserved" name="Await result"><extensionElements>
      <flowable:eventType>checked</flowable:eventType>
      <flowable:eventCorrelationParameter name="id" value="${id}"/>
    </extensionElements></receiveTask>
    <sequenceFlow id="reservationStart-reserve" sourceRef="reservationStart" targetRef="reserve"/>
    <sequenceFlow id="reserve-reserved" sourceRef="reserve" targetRef="reserved"/>
  </process>

  <process id="notification" name="Notification">
    <startEvent id="notificationStart"/>
    <serviceTask id="notify" flowable:type="send-event"><extensionElements>
      <flowable:eventType>notified</flowable:eventType>
      <flowable:channelKey>customers</flowable:channelKey>
      <flowable:eventInParameter source="${id}" target="id"/>
    </extensionElements></serviceTask>
    <sequenceFlow id="notificationStart-notify" sourceRef="notificationStart" targetRef="notify"/>
  </process>

  <process id="packing" name="Packing">
    <startEvent id="packingStart"/>
    <serviceTask id="pack" name="Pack" flowable:async="true" flowable:delegateExpression="${book}"/>
    <receiveTask id="packed" name="Await result"><extensionElements>
      <flowable:eventType>checked</flowable:eventType>
      <flowable:eventCorrelationParameter name="id" value="${id}"/>
    </extensionElements></receiveTask>
    <sequenceFlow id="packingStart-pack" sourceRef="packingStart" targetRef="pack"/>
    <sequenceFlow id="pack-packed" sourceRef="pack" targetRef="packed"/>
  </process>

  <process id="shipment" name="Shipment">
    <startEvent id="shipmentStart"/>
    <receiveTask id="ship" name="Await shipment"><extensionElements>
      <flowable:eventType>shipped</flowable:eventType>
      <flowable:eventCorrelationParameter name="id" value="${id}"/>
    </extensionElements></receiveTask>
    <sequenceFlow id="shipmentStart-ship" sourceRef="shipmentStart" targetRef="ship"/>
  </process>

  <process id="approval" name="Approval">
    <startEvent id="approvalStart"/>
    <userTask id="approve" name="Approve"/>
    <sequenceFlow id="approvalStart-approve" sourceRef="approvalStart" targetRef="approve"/>
  </process>

  <process id="search" name="Search">
    <startEvent id="searchStart"/>
    <receiveTask id="find" name="Await find"/>
    <sequenceFlow id="searchStart-find" sourceRef="searchStart" targetRef="find"/>
  </process>

  <process id="choice" name="Choice">
    <startEvent id="choiceStart"/>
    <eventBasedGateway id="either"/>
    <intermediateCatchEvent id="accepted" name="Signed"><extensionElements>
      <flowable:eventType>signed</flowable:eventType>
      <flowable:eventCorrelationParameter name="id" value="${id}"/>
    </extensionElements></intermediateCatchEvent>
    <intermediateCatchEvent id="prepaid" name="Paid"><extensionElements>
      <flowable:eventType>paid</flowable:eventType>
      <flowable:eventCorrelationParameter name="id" value="${id}"/>
    </extensionElements></intermediateCatchEvent>
    <sequenceFlow id="choiceStart-either" sourceRef="choiceStart" targetRef="either"/>
    <sequenceFlow id="either-accepted" sourceRef="either" targetRef="accepted"/>
    <sequenceFlow id="either-prepaid" sourceRef="either" targetRef="prepaid"/>
  </process>

  <bpmndi:BPMNDiagram>
    <bpmndi:BPMNPlane bpmnElement="payment">
      <bpmndi:BPMNShape bpmnElement="paymentStart"><dc:Bounds x="0" y="25" width="30" height="30"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="pay"><dc:Bounds x="70" y="0" width="100" height="80"/></bpmndi:BPMNShape>
      <bpmndi:BPMNShape bpmnElement="book"><dc:Bounds x="210" y="0" width="100" height="80"/></bpmndi:BPMNShape>
      <bpmndi:BPMNEdge bpmnElement="paymentStart-pay"><di:waypoint x="30" y="40"/><di:waypoint x="70" y="40"/></bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge bpmnElement="pay-book"><di:waypoint x="170" y="40"/><di:waypoint x="210" y="40"/></bpmndi:BPMNEdge>
    </bpmndi:BPMNPlane>
  </bpmndi:BPMNDiagram>
</definitions>
