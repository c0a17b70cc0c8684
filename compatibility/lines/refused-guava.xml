<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.github.flowablepubsub.compatibility</groupId>
    <artifactId>lines</artifactId>
    <version>0</version>
    <relativePath>pom.xml</relativePath>
  </parent>
  <artifactId>refused-guava</artifactId>

  <properties>
    <flowable.starter>flowable-spring-boot-starter-process</flowable.starter>
    <test>RefusalCheck</test>
    <refusal>guava is 30.0 (needs 31.1 or later)</refusal>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>30.0-jre</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
