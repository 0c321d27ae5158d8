<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>heartwood</groupId>
  <artifactId>heartwood</artifactId>
  <version>0.13.0</version>
  <packaging>pom</packaging>
  <name>Heartwood</name>
  <description>A Redis-protocol server that agrees on every write through Raft, and keeps a history to undo bad writes.</description>
  <licenses>
    <license>
      <name>MIT</name>
    </license>
  </licenses>

  <!-- A module's folder has the name of its artifact. Select one with -pl :NAME. -->
  <modules>
    <module>tests/test-support</module>
    <module>resp-codec</module>
    <module>raft</module>
    <module>raft/simulation</module>
    <module>storage-lmdb</module>
    <module>server/lua</module>
    <module>server/rdb</module>
    <module>server/engine</module>
    <module>server</module>
    <module>server/embedded</module>
    <module>tools/browser-simulator</module>
    <module>tools</module>
    <module>tools/dist</module>
    <module>tests</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-21T00:00:00Z</project.build.outputTimestamp>
    <netty.version>4.2.22.Final</netty.version>
    <!-- It must bring LMDB 0.9, because 1.0 cannot read our files and backups. -->
    <lmdbjava.version>0.9.3</lmdbjava.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <lz4.version>1.17.1</lz4.version>
    <hash4j.version>0.31.0</hash4j.version>
    <fastdoubleparser.version>2.0.1</fastdoubleparser.version>
    <picocli.version>4.7.7</picocli.version>
    <jline.version>4.7.1</jline.version>
    <jackson.version>2.23.1</jackson.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <prometheus.version>1.10.0</prometheus.version>
    <commons-io.version>2.22.0</commons-io.version>
    <jspecify.version>1.0.1</jspecify.version>
    <errorprone.version>2.42.0</errorprone.version>
    <nullaway.version>0.12.10</nullaway.version>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.1</archunit.version>
    <jedis.version>8.0.2</jedis.version>
    <lettuce.version>7.9.0.RELEASE</lettuce.version>
    <bucket4j.version>8.19.0</bucket4j.version>
    <blockhound.version>1.0.18.RELEASE</blockhound.version>
    <!-- Error Prone makes the compiler four times slower, so only the profile "long" turns it on. -->
    <errorprone>-proc:none</errorprone>
    <!-- Tells -Plong from -Plong -Dquick: see that profile's dependency. -->
    <checked.scope>test</checked.scope>
    <lint.extra></lint.extra>
    <!-- While writing: -Dwarnings.fail=-Xdiags:verbose shows all warnings at once. -->
    <warnings.fail>-Werror</warnings.fail>
    <!-- LMDB's binding reads the address of a direct buffer. -->
    <jvm.opens>--add-opens java.base/java.nio=ALL-UNNAMED --add-opens java.base/sun.nio.ch=ALL-UNNAMED</jvm.opens>
    <jvm.extra></jvm.extra>
    <!-- Netty's own leak detector, for nodes as processes: its ERROR in such a node's log fails the node's test.
         In the tests' JVM it would blame whichever test runs at the next collection, so OpenBuffers replaces it. -->
    <test.leaks>simple</test.leaks>
    <!-- After so long a test hangs. Long runs need more: mvn verify -Dtest=KillTest -Drounds=200 "-Dtest.limit=3 h" -->
    <test.limit>10 m</test.limit>
    <excludedGroups>nothing</excludedGroups>
    <!-- The tag "long" is excluded by a property of its own, so that -DexcludedGroups cannot bring its tests back. -->
    <test.longTag>nothing</test.longTag>
    <test.long>false</test.long>
    <!-- Whether the output of tests goes to target/surefire-reports/CLASS-output.txt. -->
    <test.redirect>false</test.redirect>
    <!-- Whether Maven prints only each module's totals and failures, and no lines for each class. -->
    <test.hideClasses>false</test.hideClasses>
    <!-- Where tests keep their temporary files: memory or disk. Those with the tag "disk" always use the disk. -->
    <test.files>memory</test.files>
    <!-- The file system must not decide the order of tests. -Dtest.order=SEED shuffles it. -->
    <surefire.runOrder>alphabetical</surefire.runOrder>
    <!-- Each further JVM compiles the same code again. Only the largest modules gain from two. -->
    <test.forks>1</test.forks>
    <!-- So many classes of tools and of tests run at once. The long ones start processes, so they get fewer. -->
    <test.threads>4</test.threads>
    <!-- In tests most code runs for seconds only: the second compiler would take more time than it saves.
         The first one starts early, because the interpreter costs more. -->
    <test.jvm>${test.collector} -XX:TieredStopAtLevel=1 -XX:Tier3InvocationThreshold=60 -XX:Tier3MinInvocationThreshold=30 -XX:Tier3CompileThreshold=500 -XX:Tier3BackEdgeThreshold=2000 -XX:Tier0InvokeNotifyFreqLog=5 -XX:Tier0BackedgeNotifyFreqLog=8</test.jvm>
    <test.collector>-XX:+UseSerialGC -XX:MaxTenuringThreshold=1</test.collector>
    <!-- Fewer collections and page faults save a tenth of the CPU time. Only Linux knows the flag for huge pages. -->
    <test.memory>-Xms1g -XX:MetaspaceSize=256m -XX:ReservedCodeCacheSize=240m -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</test.memory>
    <test.stack></test.stack>
    <test.heap>1g</test.heap>
    <coverage.agent></coverage.agent>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>heartwood</groupId>
        <artifactId>resp-codec</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>heartwood</groupId>
        <artifactId>lua</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>heartwood</groupId>
        <artifactId>rdb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>heartwood</groupId>
        <artifactId>raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>heartwood</groupId>
        <artifactId>simulation</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>heartwood</groupId>
        <artifactId>browser-simulator</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>heartwood</groupId>
        <artifactId>storage-lmdb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>heartwood</groupId>
        <artifactId>engine</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>heartwood</groupId>
        <artifactId>server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>heartwood</groupId>
        <artifactId>tools</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>heartwood</groupId>
        <artifactId>test-support</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.lmdbjava</groupId>
        <artifactId>lmdbjava</artifactId>
        <version>${lmdbjava.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>at.yawk.lz4</groupId>
        <artifactId>lz4-java</artifactId>
        <version>${lz4.version}</version>
      </dependency>
      <dependency>
        <groupId>com.dynatrace.hash4j</groupId>
        <artifactId>hash4j</artifactId>
        <version>${hash4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.randelshofer</groupId>
        <artifactId>fastdoubleparser</artifactId>
        <version>${fastdoubleparser.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jline</groupId>
        <artifactId>jline</artifactId>
        <version>${jline.version}</version>
        <classifier>jdk11</classifier>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-databind</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency>
        <groupId>commons-io</groupId>
        <artifactId>commons-io</artifactId>
        <version>${commons-io.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>redis.clients</groupId>
        <artifactId>jedis</artifactId>
        <version>${jedis.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lettuce</groupId>
        <artifactId>lettuce-core</artifactId>
        <version>${lettuce.version}</version>
      </dependency>
      <dependency>
        <groupId>com.bucket4j</groupId>
        <artifactId>bucket4j_jdk17-lettuce</artifactId>
        <version>${bucket4j.version}</version>
      </dependency>
      <dependency>
        <groupId>io.projectreactor.tools</groupId>
        <artifactId>blockhound</artifactId>
        <version>${blockhound.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifest>
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <!-- ./heartwood needs a version that records the state of each dependency between builds. -->
        <version>3.16.0</version>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <!-- On JDK 25, version 3.12 refuses the last formatter that runs on JDK 17. -->
        <version>3.0.0</version>
        <configuration>
          <java>
            <googleJavaFormat>
              <version>1.28.0</version>
            </googleJavaFormat>
            <removeUnusedImports />
          </java>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.6.1</version>
        <configuration>
          <!-- Test classes run side by side, in processes of their own: they know nothing of each other. -->
          <forkCount>${test.forks}</forkCount>
          <argLine>@{coverage.agent} ${jvm.opens} ${jvm.extra} ${test.jvm} ${test.memory} ${test.stack} -Xmx${test.heap} -Dio.netty.jfr.enabled=false -Dio.netty.leakDetection.level=disabled</argLine>
          <!-- Tests expect the C library's errors in English, and clients without the user's password. -->
          <environmentVariables>
            <LANGUAGE>en</LANGUAGE>
          </environmentVariables>
          <excludedEnvironmentVariables>REDISCLI_AUTH,VALKEYCLI_AUTH,HEARTWOOD_ADMIN_TOKEN</excludedEnvironmentVariables>
          <excludedGroups>${excludedGroups},${test.longTag}</excludedGroups>
          <statelessTestsetInfoReporter>
            <disable>${test.hideClasses}</disable>
          </statelessTestsetInfoReporter>
          <redirectTestOutputToFile>${test.redirect}</redirectTestOutputToFile>
          <trimStackTrace>false</trimStackTrace>
          <properties>
            <!-- A test that hangs shows the stacks of all threads, and is interrupted. -->
            <configurationParameters>
              junit.jupiter.execution.timeout.default = ${test.limit}
              junit.jupiter.execution.timeout.threaddump.enabled = true
              junit.jupiter.extensions.autodetection.enabled = true
              junit.jupiter.execution.parallel.config.fixed.parallelism = ${test.threads}
              junit.jupiter.execution.parallel.config.fixed.max-pool-size = ${test.threads}
              heartwood.output.redirected = ${test.redirect}
              heartwood.class.times = ${project.build.directory}/class-times
            </configurationParameters>
          </properties>
          <systemPropertyVariables>
            <!-- Of nodes that tests start as processes: they live for seconds, so only hot code is compiled.
                 They verify no class, because the JVM of the tests does that. -->
            <heartwood.node.flags>${jvm.opens} ${jvm.extra} -ea:heartwood... -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:CICompilerCount=1 -XX:Tier3InvocationThreshold=1500 -XX:Tier3MinInvocationThreshold=1000 -XX:Tier3CompileThreshold=8000 -XX:-UsePerfData -XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -Dio.netty.jfr.enabled=false -Dio.netty.leakDetection.level=${test.leaks} -Dio.netty.leakDetection.samplingInterval=32</heartwood.node.flags>
            <!-- Logs go to files here. NodeLogs, which JUnit detects, prints their ends when a test fails. -->
            <heartwood.node.logs>${project.build.directory}/node-logs</heartwood.node.logs>
            <test.long>${test.long}</test.long>
            <test.files>${test.files}</test.files>
            <!-- Netty passes each TLS key through a key store in memory. By default, that hashes its empty password 10,000 times. -->
            <keystore.pkcs12.keyPbeIterationCount>1</keystore.pkcs12.keyPbeIterationCount>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>tools</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[17,)</version>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.8,)</version>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- A test with the tag "long" runs only if -Dtest names it, or with the next profile.
           Likewise, only a test that -Dtest names prints to the console. -->
      <id>without-long</id>
      <activation>
        <property>
          <name>!test</name>
        </property>
      </activation>
      <properties>
        <test.longTag>long</test.longTag>
        <test.redirect>true</test.redirect>
        <test.hideClasses>true</test.hideClasses>
      </properties>
    </profile>
    <profile>
      <!-- What CI runs: mvn verify -Plong. -->
      <id>long</id>
      <properties>
        <test.longTag>nothing</test.longTag>
        <!-- A module takes minutes here, so each class gets a line. -->
        <test.hideClasses>false</test.hideClasses>
        <test.long>true</test.long>
        <test.threads>3</test.threads>
        <errorprone>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -Xep:MissingSummary:OFF -Xep:EscapedEntity:OFF -Xep:ArrayRecordComponent:OFF -Xep:FutureReturnValueIgnored:OFF</errorprone>
      </properties>
      <dependencies>
        <dependency>
          <!-- Maven compiles again for another class path, but not for other flags.
               So this jar keeps it from taking the classes of an unchecked build for checked. -->
          <groupId>com.google.errorprone</groupId>
          <artifactId>error_prone_annotations</artifactId>
          <version>${errorprone.version}</version>
          <scope>${checked.scope}</scope>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- -Dtest.order=SEED shuffles the classes of each module, and the tests of each class. -->
      <id>shuffled</id>
      <activation>
        <property>
          <name>test.order</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <runOrder>random</runOrder>
              <runOrderRandomSeed>${test.order}</runOrderRandomSeed>
              <systemPropertyVariables>
                <junit.jupiter.testclass.order.default>org.junit.jupiter.api.ClassOrderer$Random</junit.jupiter.testclass.order.default>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- A report in each module's target/site/jacoco. It has no threshold. -->
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>0.8.14</version>
            <configuration>
              <propertyName>coverage.agent</propertyName>
              <includes>
                <include>heartwood/**</include>
              </includes>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>prepare-agent</goal>
                  <goal>report</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Mutation testing, with a report in target/pit-reports. docs/internals/testing.md has the command. -->
      <id>pit</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>1.22.1</version>
            <configuration>
              <failWhenNoMutations>false</failWhenNoMutations>
              <parseSurefireArgLine>false</parseSurefireArgLine>
              <argLine>${jvm.opens} ${jvm.extra} ${test.jvm} -Xmx1g</argLine>
              <excludedGroups>slow,long</excludedGroups>
              <outputFormats>HTML,CSV</outputFormats>
            </configuration>
            <dependencies>
              <dependency>
                <groupId>org.pitest</groupId>
                <artifactId>pitest-junit5-plugin</artifactId>
                <version>1.2.3</version>
              </dependency>
            </dependencies>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- What is checked while compiling. ./heartwood and tests/check build without it (-Dquick). -->
      <id>checks</id>
      <activation>
        <!-- Error Prone uses the compiler's internals, which a later JDK may change. -->
        <jdk>[17,26)</jdk>
        <property>
          <name>!quick</name>
        </property>
      </activation>
      <properties>
        <checked.scope>provided</checked.scope>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-Xlint:all,-processing,-serial,-options${lint.extra}</arg>
                <arg>${warnings.fail}</arg>
                <arg>${errorprone}</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${errorprone.version}</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>${nullaway.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Warnings and switches that JDK 17 does not know. -->
      <id>newer-jdk</id>
      <activation>
        <jdk>[21,)</jdk>
      </activation>
      <properties>
        <lint.extra>,-this-escape</lint.extra>
        <jvm.extra>--enable-native-access=ALL-UNNAMED</jvm.extra>
      </properties>
    </profile>
    <profile>
      <!-- LMDB's binding reaches memory by a way that JDK 24 and later warn of. -->
      <id>jdk-24</id>
      <activation>
        <jdk>[24,)</jdk>
      </activation>
      <properties>
        <jvm.extra>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</jvm.extra>
      </properties>
    </profile>
  </profiles>
</project>
