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
  <artifactId>apiserver</artifactId>
  <description>The Kubernetes REST API over the store</description>
  <dependencies>
    <dependency><groupId>io.trireme</groupId><artifactId>raft-store</artifactId></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>api-machinery</artifactId></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>serving</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>api-machinery</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>serving</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- The replay of recorded transcripts and what it compares by, for modules whose controllers stand beside the server. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>replay</id><phase>package</phase><goals><goal>test-jar</goal></goals>
            <configuration><includes><include>io/trireme/apiserver/**/*.class</include></includes></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- Damaged requests, a hundred times as many: mvn -pl apiserver -am -Pfuzz test -Dfuzz.seed=N -->
      <id>fuzz</id>
      <properties>
        <fuzz.runs>150000</fuzz.runs>
        <fuzz.seed>1</fuzz.seed>
        <test.jit.args/>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <test>FuzzTest</test>
              <systemPropertyVariables>
                <fuzz.runs>${fuzz.runs}</fuzz.runs>
                <fuzz.seed>${fuzz.seed}</fuzz.seed>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
