<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.regent</groupId>
    <artifactId>regent</artifactId>
    <version>0.6.0-SNAPSHOT</version>
  </parent>

  <artifactId>config</artifactId>
  <name>Regent: config</name>
  <description>settings records and their reference.conf</description>

  <dependencies>
    <dependency>
      <groupId>dev.regent</groupId>
      <artifactId>protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>com.typesafe</groupId>
      <artifactId>config</artifactId>
    </dependency>
  </dependencies>
</project>
