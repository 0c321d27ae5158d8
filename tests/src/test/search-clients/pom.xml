<?xml version="1.0" encoding="UTF-8"?>
<!-- Only the class path of SpringAiCheck.java. It is not a module, because Spring is large. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>heartwood</groupId>
  <artifactId>spring-ai-check</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>org.springframework.ai</groupId>
      <artifactId>spring-ai-redis-store</artifactId>
      <version>2.0.0-M2</version>
    </dependency>
  </dependencies>
</project>
