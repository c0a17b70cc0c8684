<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.github.flowablepubsub.compatibility</groupId>
    <artifactId>lines</artifactId>
    <version>0</version>
    <relativePath>pom.xml</relativePath>
  </parent>
  <artifactId>app-7.0.0</artifactId>

  <properties>
    <flowable.version>7.0.0</flowable.version>
    <spring-boot.version>3.1.12</spring-boot.version>
    <test>*Test,OtherManagerCheck</test>
  </properties>
</project>
