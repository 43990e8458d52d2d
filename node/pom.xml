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
  <artifactId>node</artifactId>
  <description>The node agent: kubelet, pod network, service proxy, cluster DNS; and the hollow node</description>
  <dependencies>
    <dependency><groupId>io.trireme</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>serving</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-certificates</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-networking</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-storageclass</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-node</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-resource</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-admissionregistration</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
    <dependency>
      <groupId>io.grpc</groupId><artifactId>grpc-protobuf-lite</artifactId>
      <!-- protobuf-java holds the same classes, and the servers need that. -->
      <exclusions><exclusion><groupId>com.google.protobuf</groupId><artifactId>protobuf-javalite</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-dns</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>serving</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <!-- For its disk that loses power. -->
    <dependency><groupId>io.trireme</groupId><artifactId>chaos</artifactId><scope>test</scope></dependency>
    <!-- For the fuzz targets. -->
    <dependency><groupId>io.trireme</groupId><artifactId>api-machinery</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- Lite messages have no descriptors, which keeps the agent small. -->
        <groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId>
        <configuration>
          <liteOnly>true</liteOnly>
          <plugins>
            <plugin kind="binary-maven">
              <groupId>io.grpc</groupId><artifactId>protoc-gen-grpc-java</artifactId><version>${grpc.version}</version>
              <options>lite,@generated=omit</options>
            </plugin>
          </plugins>
        </configuration>
        <executions><execution><goals><goal>generate</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
