<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.github.flowablepubsub.compatibility</groupId>
    <artifactId>plain-flowable</artifactId>
    <version>0</version>
    <relativePath>pom.xml</relativePath>
  </parent>
  <artifactId>plain-8.0.0</artifactId>

  <properties>
    <flowable.version>8.0.0</flowable.version>
  </properties>
</project>
