<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.trireme</groupId>
    <artifactId>trireme</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>raft-store</artifactId>
  <description>Replicated, ordered, multi-version key-value store on Apache Ratis and RocksDB</description>
  <properties>
    <it.forks>3</it.forks>
  </properties>
  <dependencies>
    <dependency><groupId>io.trireme</groupId><artifactId>common</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-common</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-api</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-thirdparty-misc</artifactId></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-x86_64</classifier></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-inprocess</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- The long ones first, so that no JVM ends long before the other. -->
          <runOrder>reversealphabetical</runOrder>
          <!-- A server's collector and compiler options (docs/decisions/jvm.md). The serial collector pauses all members
               long enough to depose a leader, and without C2, the JDK's AES-GCM gets no AES instructions. -->
          <argLine>${test.jvm.args} -XX:-UseSerialGC -XX:+UseG1GC -Xmx1536m -XX:FreqInlineSize=50 -XX:MaxInlineLevel=4 -XX:InlineSmallCode=500 -XX:CompileCommand=quiet -XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.G*::*,0.005 -XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.CounterMode::*,0.005</argLine>
        </configuration>
      </plugin>
      <plugin>
        <groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId>
        <executions><execution><goals><goal>generate</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>chaos</id>
      <properties><excludedGroups/></properties>
    </profile>
    <profile>
      <!-- A million seeds of the store's simulation, on all cores: mvn -pl raft-store -Psimulation test -->
      <id>simulation</id>
      <properties>
        <simulation.seeds>1000000</simulation.seeds>
        <simulation.first>1</simulation.first>
        <test.jit.args/>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <test>StoreSimulationTest,LogSimulationTest</test>
              <systemPropertyVariables>
                <simulation.seeds>${simulation.seeds}</simulation.seeds>
                <simulation.first>${simulation.first}</simulation.first>
                <simulation.parallel>true</simulation.parallel>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
