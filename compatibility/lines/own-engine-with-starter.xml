<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.github.flowablepubsub.compatibility</groupId>
    <artifactId>lines</artifactId>
    <version>0</version>
    <relativePath>pom.xml</relativePath>
  </parent>
  <artifactId>own-engine-with-starter</artifactId>

  <properties>
    <flowable.starter>flowable-spring-boot-starter-process</flowable.starter>
    <recipe>own-engine</recipe>
    <test>AppTest</test>
  </properties>

  <!-- This app also has the oldest supported Guava, and the optional exclusions of docs/versions.md. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>31.1-jre</version>
      </dependency>
      <dependency>
        <groupId>com.google.cloud</groupId>
        <artifactId>google-cloud-pubsub</artifactId>
        <exclusions>
          <exclusion>
            <groupId>io.grpc</groupId>
            <artifactId>grpc-xds</artifactId>
          </exclusion>
          <exclusion>
            <groupId>org.conscrypt</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
