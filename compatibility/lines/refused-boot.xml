<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.github.flowablepubsub.compatibility</groupId>
    <artifactId>lines</artifactId>
    <version>0</version>
    <relativePath>pom.xml</relativePath>
  </parent>
  <artifactId>refused-boot</artifactId>

  <properties>
    <flowable.version>6.8.1</flowable.version>
    <spring-boot.version>2.7.18</spring-boot.version>
    <test>RefusalCheck</test>
    <refusal>starter needs Spring Boot 3.1</refusal>
  </properties>
</project>
