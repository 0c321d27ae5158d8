<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>heartwood</groupId>
    <artifactId>heartwood</artifactId>
    <version>0.13.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>lua</artifactId>
  <description>Lua 5.1 for scripts that every node runs: deterministic and metered.</description>

  <properties>
    <!-- Tests run scripts on their own thread. It needs the stack that Sandbox.STACK_BYTES asks for. -->
    <test.stack>-Xss16m</test.stack>
  </properties>

  <dependencies>
    <dependency>
      <groupId>heartwood</groupId>
      <artifactId>test-support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
