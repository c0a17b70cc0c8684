<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- For the linters and the test libraries only. Not one of its modules: the Modeler needs Flowable 6. -->
  <parent>
    <groupId>io.github.flowablepubsub</groupId>
    <artifactId>flowable-pubsub-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>compatibility-modeler</artifactId>
  <name>Flowable Pub/Sub channel: the manual's models in Flowable Modeler</name>

  <properties>
    <!-- The last open-source Modeler. -->
    <flowable.version>6.8.1</flowable.version>
    <mdep.analyze.skip>true</mdep.analyze.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.flowable</groupId>
      <artifactId>flowable-bpmn-converter</artifactId>
      <version>${flowable.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.flowable</groupId>
      <artifactId>flowable-json-converter</artifactId>
      <version>${flowable.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Only for its stencil set, which lists the properties of each shape. -->
    <dependency>
      <groupId>org.flowable</groupId>
      <artifactId>flowable-ui-modeler-logic</artifactId>
      <version>${flowable.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
