<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- For the linters and the versions only. Not one of its modules: each web layer needs a class path of its own. -->
  <parent>
    <groupId>io.github.flowablepubsub</groupId>
    <artifactId>flowable-pubsub-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>compatibility-web-layers</artifactId>
  <name>Flowable Pub/Sub channel: the endpoint's JSON under each web layer</name>

  <properties>
    <!-- web (Spring MVC), webflux or jersey. The profile flowable-7 selects Spring Boot 3. -->
    <layer>web</layer>
    <mdep.analyze.skip>true</mdep.analyze.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.flowable</groupId>
      <artifactId>flowable-spring-boot-starter-process</artifactId>
      <version>${flowable.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.github.flowablepubsub</groupId>
      <artifactId>flowable-pubsub-starter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-actuator</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-${layer}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.github.flowablepubsub</groupId>
      <artifactId>flowable-pubsub-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <testResources>
      <testResource>
        <directory>../resources</directory>
      </testResource>
    </testResources>
  </build>
</project>
