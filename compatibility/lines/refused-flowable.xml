<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.github.flowablepubsub.compatibility</groupId>
    <artifactId>lines</artifactId>
    <version>0</version>
    <relativePath>pom.xml</relativePath>
  </parent>
  <artifactId>refused-flowable</artifactId>

  <properties>
    <flowable.version>6.7.2</flowable.version>
    <spring-boot.version>2.7.18</spring-boot.version>
    <test>RefusalCheck</test>
    <refusal>needs Flowable 6.8.0</refusal>
  </properties>
</project>
