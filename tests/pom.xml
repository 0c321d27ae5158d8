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
  <artifactId>tests</artifactId>
  <description>Simulation, black-box tests with real processes and clients, architecture.</description>

  <properties>
    <!-- Classes run side by side in one process, see junit-platform.properties. -->
    <test.forks>1</test.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>heartwood</groupId>
      <artifactId>test-support</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>heartwood</groupId>
      <artifactId>simulation</artifactId>
    </dependency>
    <dependency>
      <groupId>heartwood</groupId>
      <artifactId>simulator</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>heartwood</groupId>
      <artifactId>server</artifactId>
    </dependency>
    <dependency>
      <groupId>heartwood</groupId>
      <artifactId>tools</artifactId>
    </dependency>
    <dependency>
      <groupId>heartwood</groupId>
      <artifactId>lua</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>heartwood</groupId>
      <artifactId>rdb</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>redis.clients</groupId>
      <artifactId>jedis</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.lettuce</groupId>
      <artifactId>lettuce-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.bucket4j</groupId>
      <artifactId>bucket4j_jdk17-lettuce</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.projectreactor.tools</groupId>
      <artifactId>blockhound</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- A test with the tag "long" runs only if -Dtest names it, or with the next profile. -->
      <id>without-long</id>
      <activation>
        <property>
          <name>!test</name>
        </property>
      </activation>
      <properties>
        <excludedGroups>long</excludedGroups>
      </properties>
    </profile>
    <profile>
      <!-- What CI runs: mvn verify -Plong -->
      <id>long</id>
      <properties>
        <excludedGroups>nothing</excludedGroups>
      </properties>
    </profile>
    <profile>
      <!-- Runs at full size, too long for every build: mvn verify -Psoak. Other modules only compile. -->
      <id>soak</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <skipTests>false</skipTests>
              <includes>
                <include>**/*Soak.java</include>
              </includes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
