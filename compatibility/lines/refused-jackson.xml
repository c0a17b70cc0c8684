<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.github.flowablepubsub.compatibility</groupId>
    <artifactId>lines</artifactId>
    <version>0</version>
    <relativePath>pom.xml</relativePath>
  </parent>
  <artifactId>refused-jackson</artifactId>

  <properties>
    <flowable.version>6.8.1</flowable.version>
    <spring-boot.version>2.7.18</spring-boot.version>
    <plugin.artifact>flowable-pubsub-channel</plugin.artifact>
    <recipe>boot-2.7</recipe>
    <test>RefusalCheck</test>
    <refusal>jackson-databind is 2.13.5 (needs 2.15 or later)</refusal>
  </properties>
</project>
