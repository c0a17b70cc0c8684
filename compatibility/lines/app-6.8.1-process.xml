<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.github.flowablepubsub.compatibility</groupId>
    <artifactId>boot-2.7</artifactId>
    <version>0</version>
    <relativePath>boot-2.7.xml</relativePath>
  </parent>
  <artifactId>app-6.8.1-process</artifactId>

  <properties>
    <flowable.version>6.8.1</flowable.version>
    <flowable.starter>flowable-spring-boot-starter-process</flowable.starter>
    <test>AppTest,OtherManagerCheck</test>
  </properties>
</project>
