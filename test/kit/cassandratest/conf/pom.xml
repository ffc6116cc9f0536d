<?xml version="1.0" encoding="UTF-8"?>
<!-- Only a list of jars: Maven resolves them, nothing is built from this file. The jar cache is keyed by its hash. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>placed</groupId>
  <artifactId>cassandra-node</artifactId>
  <version>1</version>
  <packaging>jar</packaging>
  <dependencies>
    <dependency>
      <groupId>org.apache.cassandra</groupId>
      <artifactId>cassandra-all</artifactId>
      <version>5.0.8</version>
    </dependency>
  </dependencies>
</project>
