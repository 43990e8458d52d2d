<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.trireme</groupId>
  <artifactId>trireme</artifactId>
  <version>0.4.0</version>
  <packaging>pom</packaging>
  <name>Trireme</name>
  <description>A highly available Kubernetes control plane with its replicated store built in</description>
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0</url></license>
  </licenses>

  <!-- In the order of the arrows of the design: a module uses only modules above it. -->
  <modules>
    <module>common</module>
    <module>raft-store</module>
    <module>api-machinery</module>
    <module>serving</module>
    <module>apiserver</module>
    <module>client</module>
    <module>leader-election</module>
    <module>control-loops</module>
    <module>node</module>
    <module>metrics-server</module>
    <module>chaos</module>
    <module>server-config</module>
    <module>data-protection</module>
    <module>operations</module>
    <module>server</module>
    <module>machine</module>
    <module>deploy</module>
    <module>chaos-tests</module>
    <module>benchmarks</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-01T00:00:00Z</project.build.outputTimestamp>
    <ratis.version>3.3.1</ratis.version>
    <grpc.version>1.86.0</grpc.version>
    <protobuf.version>4.37.1</protobuf.version>
    <jackson.version>3.3.1</jackson.version>
    <fabric8.version>8.0.0</fabric8.version>
    <error-prone.version>2.54.0</error-prone.version>
    <google-java-format.version>2.0.0</google-java-format.version>
    <!-- JVMs that a module's integration tests run in, side by side; those that mostly wait have more. -->
    <it.forks>1</it.forks>
    <!-- Limits the optimizing compiler. The profiles of long runs, which repay it, leave this empty.
         The JVM would announce the file on standard output, which belongs to Surefire. -->
    <test.jit.args>-XX:+UnlockDiagnosticVMOptions -XX:-DisplayVMOutput "-XX:CompilerDirectivesFile=${maven.multiModuleProjectDirectory}/build/jit.json"</test.jit.args>
    <!-- The last: keys in memory need no 10,000 rounds of encryption; as in the script trireme. -->
    <test.jvm.args>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -XX:+UseSerialGC -Dkeystore.pkcs12.keyPbeIterationCount=1 ${test.hang.args} ${test.extension.args}</test.jvm.args>
    <!-- A clean-up that hangs is interrupted, and every timeout prints all threads. -->
    <test.hang.args>-Djunit.jupiter.execution.timeout.aftereach.method.default=10m -Djunit.jupiter.execution.timeout.afterall.method.default=10m -Djunit.jupiter.execution.timeout.threaddump.enabled=true</test.hang.args>
    <!-- DefaultTimeout applies to the tests of every module. -->
    <test.extensions>${maven.multiModuleProjectDirectory}/common/target/test-classes</test.extensions>
    <test.extension.args>-Djunit.jupiter.extensions.autodetection.enabled=true -Djunit.jupiter.extensions.autodetection.include=io.trireme.common.DefaultTimeout</test.extension.args>
    <format.skip>false</format.skip>
    <aot.skip>false</aot.skip>
    <!-- Unlike maven.test.skip, this keeps the test jars, without which other modules do not resolve. -->
    <test.compile.skip>${maven.test.skip}</test.compile.skip>
    <maven.test.skip>false</maven.test.skip>
    <!-- The tags of the tests that only .ci/nightly runs, or somebody who asks for them. -->
    <excludedGroups>add-ons,arm64,ceph,chaos,image,kubeadm,on-request,operators,overload,package,programs,recordings,systemd,upgrade</excludedGroups>
  </properties>

  <!-- A dependency needs a reason, here. -->
  <dependencyManagement>
    <dependencies>
      <!-- Modules -->
      <dependency><groupId>io.trireme</groupId><artifactId>common</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>raft-store</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>api-machinery</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>api-machinery</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>serving</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>serving</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>apiserver</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>apiserver</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>leader-election</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>metrics-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>control-loops</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>chaos</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>server-config</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>server-config</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>data-protection</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>data-protection</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>operations</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>operations</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>machine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>machine</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>deploy</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.trireme</groupId><artifactId>chaos-tests</artifactId><version>${project.version}</version></dependency>

      <!-- Ratis: the replicated log under the store. It shades its own protobuf and Netty. Not its gRPC: docs/decisions/raft-log.md. -->
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-common</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-api</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-thirdparty-misc</artifactId><version>1.1.2</version></dependency>
      <!-- RocksDB: the store's state on disk; its checkpoints are the store's snapshots. -->
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>11.14.0</version></dependency>
      <!-- gRPC and protobuf: etcd's API and the container runtime's (CRI), over the same Netty.
           protobuf-java-util has the JSON printer and parser of etcd's gateway. -->
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-bom</artifactId><version>${protobuf.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- Netty: HTTP for the API server and the kubelet, and the codec of the cluster DNS. -->
      <!-- Netty's list includes BoringSSL, for several times the JDK's handshake and cipher speed. That loads only with classes of its own version. -->
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>4.2.22.Final</version><type>pom</type><scope>import</scope></dependency>
      <!-- Jackson 3: JSON trees and streams; the same generation that fabric8's models use. -->
      <dependency><groupId>tools.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- SnakeYAML reads YAML 1.1, as a Kubernetes API server does; Jackson 3's YAML reads 1.2. -->
      <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>2.7</version></dependency>
      <!-- RE2/J: patterns in schemas of custom resources are RE2's, refused in its words, and cost linear time. -->
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>1.9</version></dependency>
      <!-- CEL for Java: the grammar and type checker of rules that custom resources declare. What it
           evaluates has no cost limit, so evaluation is ours (docs/decisions). -->
      <dependency><groupId>dev.cel</groupId><artifactId>cel</artifactId><version>0.15.0</version></dependency>
      <!-- Guava: bounded caches. CEL and gRPC need it too, and would bring its Android build. -->
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>33.8.0-jre</version></dependency>
      <!-- fabric8: typed Kubernetes models for clients and controllers; its client is a test peer. -->
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-client-bom</artifactId><version>${fabric8.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- Tests run a real operator. It uses the fabric8 client above, with which 5.5 cannot remove a finalizer: it expects Jackson 2. -->
      <dependency><groupId>io.javaoperatorsdk</groupId><artifactId>operator-framework-core</artifactId><version>5.3.2</version></dependency>
      <!-- The official Java client: an independent client in tests, and the source of the field
           descriptions that `kubectl explain` shows (read while building, never committed). -->
      <dependency><groupId>io.kubernetes</groupId><artifactId>client-java</artifactId><version>27.0.1</version></dependency>
      <dependency><groupId>io.kubernetes</groupId><artifactId>client-java-api</artifactId><version>27.0.1</version></dependency>
      <dependency><groupId>io.kubernetes</groupId><artifactId>client-java-proto</artifactId><version>27.0.1</version><classifier>sources</classifier></dependency>
      <!-- Dropwizard Metrics: the one registry of a process. -->
      <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>4.2.40</version></dependency>
      <!-- Bouncy Castle: makes the cluster CA and certificates; the JDK can read them, not make them. -->
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>1.87</version></dependency>
      <!-- Its provider alone: bcrypt, in which etcd keeps passwords, for the store's etcd API; ASN.1 of its key files and of certificate requests. -->
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>1.87</version></dependency>
      <!-- Nimbus JOSE: signs and verifies service account tokens, and verifies those of OpenID Connect issuers. -->
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>10.11.2</version></dependency>
      <!-- The AWS SDK's S3 client, over the JDK's HTTP: signing, retries and the quirks of S3 servers, for the off-site archive. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>2.61.10</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>2.61.10</version></dependency>
      <!-- picocli: the command line of `trireme`. -->
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>4.7.7</version></dependency>
      <!-- SLF4J and Logback: logs with key-values. -->
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>2.0.20</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>1.6.10</version></dependency>
      <!-- gRPC logs by java.util.logging; this brings it to the same log. -->
      <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId><version>2.0.20</version></dependency>

      <!-- Tests -->
      <!-- JUnit stays at its fifth generation. -->
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>5.14.5</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>4.4.1</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>1.5.1</version></dependency>
      <!-- Not 1.10, which prints unrelated text into every test log. -->
      <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><version>1.9.3</version></dependency>
      <!-- Jazzer: coverage-guided fuzzing of our parsers, at night. Not its JUnit extension, which fuzzes only one target in a run. -->
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><version>0.30.0</version></dependency>
      <!-- jetcd: etcd's Java client, a peer in tests of the store's etcd API. -->
      <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><version>0.8.7</version></dependency>
      <dependency><groupId>io.etcd</groupId><artifactId>jetcd-grpc</artifactId><version>0.8.7</version></dependency>
    </dependencies>
  </dependencyManagement>

  <!-- What every module's tests use. -->
  <dependencies>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin>
          <!-- Writes a package's bill of materials. Only package.sh runs it. -->
          <groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>2.9.3</version>
          <configuration>
            <projectType>application</projectType>
            <outputName>trireme.cdx</outputName>
            <outputFormat>json</outputFormat>
            <outputReactorProjects>false</outputReactorProjects>
            <includeProvidedScope>false</includeProvidedScope>
          </configuration>
        </plugin>
        <plugin>
          <!-- Generates the messages and stubs of etcd's API and of CRI. -->
          <groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId><version>5.1.14</version>
          <configuration>
            <protoc>${protobuf.version}</protoc>
            <sourceDirectories><sourceDirectory>src/main/proto</sourceDirectory></sourceDirectories>
            <plugins>
              <plugin kind="binary-maven">
                <groupId>io.grpc</groupId><artifactId>protoc-gen-grpc-java</artifactId><version>${grpc.version}</version>
                <options>@generated=omit</options>
              </plugin>
            </plugins>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <!-- -path: a module that has no classes yet is a bad path element to those above it. -->
              <!-- -fallthrough: protoc generates such cases; Error Prone checks ours. -->
              <arg>-Xlint:all,-processing,-serial,-classfile,-path,-fallthrough</arg>
              <arg>-Werror</arg>
              <arg>-XDcompilePolicy=simple</arg>
              <arg>--should-stop=ifError=FLOW</arg>
              <arg>-proc:none</arg>
              <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
            </compilerArgs>
          </configuration>
          <executions>
            <execution><id>default-testCompile</id><configuration><skip>${test.compile.skip}</skip></configuration></execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version>
          <configuration>
            <argLine>${test.jvm.args} -Xmx1g ${test.jit.args}</argLine>
            <systemPropertyVariables>
              <logback.configurationFile>${maven.multiModuleProjectDirectory}/build/logback-test.xml</logback.configurationFile>
            </systemPropertyVariables>
            <trimStackTrace>false</trimStackTrace>
            <additionalClasspathElements>${test.extensions}</additionalClasspathElements>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId><version>3.7.0</version>
          <configuration>
            <argLine>${test.jvm.args} -Xmx1536m ${test.jit.args}</argLine>
            <forkCount>${it.forks}</forkCount>
            <systemPropertyVariables>
              <logback.configurationFile>${maven.multiModuleProjectDirectory}/build/logback-test.xml</logback.configurationFile>
            </systemPropertyVariables>
            <trimStackTrace>false</trimStackTrace>
            <additionalClasspathElements>${test.extensions}</additionalClasspathElements>
          </configuration>
          <executions>
            <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <!-- One warm javac in Maven's own JVM compiles all modules. .mvn/jvm.config opens it to Error Prone. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId><version>3.8.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>[25,26)</version></requireJavaVersion>
                <requireMavenVersion><version>[3.10,)</version></requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId></plugin>
      <plugin>
        <!-- google-java-format needs Java 25 to read our sources, so it runs in a JVM of its own,
             once for the whole tree, from build/Format.java. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>fetch-formatter</id><phase>validate</phase><goals><goal>copy</goal></goals>
            <configuration>
              <skip>${format.skip}</skip>
              <artifactItems>
                <artifactItem>
                  <groupId>com.google.googlejavaformat</groupId><artifactId>google-java-format</artifactId>
                  <version>${google-java-format.version}</version><classifier>all-deps</classifier>
                  <destFileName>google-java-format.jar</destFileName>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/tools</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <inherited>false</inherited>
        <configuration>
          <executable>${java.home}/bin/java</executable>
          <skip>${format.skip}</skip>
        </configuration>
        <executions>
          <execution>
            <id>check-format</id><phase>validate</phase><goals><goal>exec</goal></goals>
            <configuration>
              <commandlineArgs>@${project.basedir}/build/format.args --class-path ${project.build.directory}/tools/google-java-format.jar ${project.basedir}/build/Format.java check ${project.basedir}</commandlineArgs>
            </configuration>
          </execution>
          <execution>
            <!-- mvn -N validate -Dformat.skip=true exec:exec@format is wrapped by `build/format`. -->
            <id>format</id><goals><goal>exec</goal></goals>
            <configuration>
              <commandlineArgs>@${project.basedir}/build/format.args --class-path ${project.build.directory}/tools/google-java-format.jar ${project.basedir}/build/Format.java write ${project.basedir}</commandlineArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- No formatter and no Error Prone, for the inner loop only. -->
      <id>quick</id>
      <activation><property><name>quick</name></property></activation>
      <properties>
        <format.skip>true</format.skip>
        <aot.skip>true</aot.skip>
      </properties>
    </profile>
    <profile>
      <!-- As a plugin of javac, Error Prone is loaded anew for each compilation, which takes seconds.
           Maven's adapter for it loads it once. -->
      <id>error-prone</id>
      <activation><property><name>!quick</name></property></activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerId>javac-with-errorprone</compilerId>
                <compilerArgs combine.children="append">
                  <arg>-XepDisableWarningsInGeneratedCode</arg>
                  <arg>-XepExcludedPaths:.*/target/generated-sources/.*</arg>
                  <arg>-Xep:MissingSummary:OFF</arg>
                  <arg>-Xep:InlineMeSuggester:OFF</arg>
                  <arg>-Xep:EqualsGetClass:OFF</arg>
                  <!-- It objects to an early `return List.of()`, although callers treat results as read-only. -->
                  <arg>-Xep:MixedMutabilityReturnType:OFF</arg>
                </compilerArgs>
              </configuration>
              <dependencies>
                <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${error-prone.version}</version></dependency>
                <dependency><groupId>org.codehaus.plexus</groupId><artifactId>plexus-compiler-javac-errorprone</artifactId><version>2.16.2</version></dependency>
              </dependencies>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- Nothing up to test-compile writes a file, so several Mavens can test one build at a time.
           They must still pass these phases: only then does Maven 3 find a module's classes. -->
      <id>built</id>
      <properties>
        <format.skip>true</format.skip>
        <protobuf.skip>true</protobuf.skip>
        <maven.antrun.skip>true</maven.antrun.skip>
        <maven.main.skip>true</maven.main.skip>
        <mdep.skip>true</mdep.skip>
        <exec.skip>true</exec.skip>
        <test.compile.skip>true</test.compile.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId>
            <configuration><skip>true</skip></configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- A lane of build/tests.sh has to pass all modules, but tests only those that it has marked. -->
      <id>outside-the-lane</id>
      <activation>
        <property><name>lane</name></property>
        <file><missing>${basedir}/target/lanes/${lane}</missing></file>
      </activation>
      <properties><skipTests>true</skipTests><skipITs>true</skipITs></properties>
    </profile>
  </profiles>
</project>
