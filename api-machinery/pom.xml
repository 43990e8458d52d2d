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
  <artifactId>api-machinery</artifactId>
  <description>The Kubernetes resource model: names, selectors, quantities, schemas, patches, codecs</description>
  <dependencies>
    <dependency><groupId>io.trireme</groupId><artifactId>common</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></dependency>
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></dependency>
    <dependency><groupId>dev.cel</groupId><artifactId>cel</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-core</artifactId></dependency>
    <!-- Users of the client need neither. A module that parses certificate requests, or evaluates NetworkPolicies, declares its own. -->
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-networking</artifactId><optional>true</optional></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <resource><directory>src/main/filtered</directory><filtering>true</filtering></resource>
    </resources>
    <plugins>
      <plugin>
        <!-- The tests of other modules use the recordings and checksum files, too. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>recordings</id><phase>package</phase><goals><goal>test-jar</goal></goals>
            <configuration><includes><include>io/trireme/api/*Recordings.class</include><include>io/trireme/api/Checksums.class</include><include>io/trireme/api/fuzz/*</include></includes></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The descriptions that OpenAPI and `kubectl explain` show are taken from the official Java
             client while building; they are part of the jar and never of the sources. The client's
             files are only read, so it is no dependency of this module. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>fetch-descriptions</id><phase>process-classes</phase><goals><goal>copy</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>io.kubernetes</groupId><artifactId>client-java-api</artifactId>
                  <destFileName>client-java-api.jar</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>io.kubernetes</groupId><artifactId>client-java-proto</artifactId>
                  <classifier>sources</classifier>
                  <destFileName>client-java-proto-sources.jar</destFileName>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/tools</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>write-descriptions</id><phase>process-classes</phase><goals><goal>exec</goal></goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>${project.basedir}/build/Descriptions.java</argument>
                <argument>${project.build.directory}/tools/client-java-api.jar</argument>
                <argument>${project.build.directory}/tools/client-java-proto-sources.jar</argument>
                <argument>${project.build.outputDirectory}/io/trireme/api/schema</argument>
                <argument>${project.build.outputDirectory}/io/trireme/api/openapi/descriptions.tsv.gz</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
