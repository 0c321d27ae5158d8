<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>heartwood</groupId>
    <artifactId>heartwood</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>simulator</artifactId>
  <description>The simulation compiled to JavaScript, and the page on which one plays with it.</description>

  <properties>
    <teavm.version>0.15.0</teavm.version>
    <teavm.phase>process-classes</teavm.phase>
  </properties>

  <dependencies>
    <dependency>
      <groupId>heartwood</groupId>
      <artifactId>simulation</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.teavm</groupId>
      <artifactId>teavm-jso</artifactId>
      <version>${teavm.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.teavm</groupId>
      <artifactId>teavm-classlib</artifactId>
      <version>${teavm.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.teavm</groupId>
      <artifactId>teavm-extension-spi</artifactId>
      <version>${teavm.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.teavm</groupId>
        <artifactId>teavm-maven-plugin</artifactId>
        <version>${teavm.version}</version>
        <executions>
          <execution>
            <goals>
              <goal>compile</goal>
            </goals>
            <phase>${teavm.phase}</phase>
            <configuration>
              <mainClass>heartwood.simulator.Browser</mainClass>
              <targetType>JAVASCRIPT</targetType>
              <jsModuleType>UMD</jsModuleType>
              <targetDirectory>${project.build.outputDirectory}/heartwood/simulator</targetDirectory>
              <targetFileName>core.js</targetFileName>
              <minifying>true</minifying>
              <optimizationLevel>ADVANCED</optimizationLevel>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Only slow tests need the JavaScript. Without them it is made for the jar alone. -->
      <id>without-slow-tests</id>
      <activation>
        <property>
          <name>excludedGroups</name>
          <value>slow</value>
        </property>
      </activation>
      <properties>
        <teavm.phase>prepare-package</teavm.phase>
      </properties>
    </profile>
  </profiles>
</project>
