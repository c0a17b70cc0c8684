<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.github.flowablepubsub.compatibility</groupId>
    <artifactId>lines</artifactId>
    <version>0</version>
    <relativePath>pom.xml</relativePath>
  </parent>
  <artifactId>refused-h2</artifactId>

  <properties>
    <flowable.version>7.0.0</flowable.version>
    <spring-boot.version>3.1.12</spring-boot.version>
    <flowable.starter>flowable-spring-boot-starter-process</flowable.starter>
    <h2.version>2.1.214</h2.version>
    <test>RefusalCheck</test>
    <refusal>needs H2 2.2</refusal>
  </properties>
</project>
