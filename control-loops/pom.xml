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
  <artifactId>control-loops</artifactId>
  <description>Controller manager and scheduler</description>
  <dependencies>
    <dependency><groupId>io.trireme</groupId><artifactId>leader-election</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-certificates</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-networking</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-storageclass</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-autoscaling</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-batch</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
  </dependencies>
</project>
