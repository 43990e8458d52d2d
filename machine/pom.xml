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
  <artifactId>machine</artifactId>
  <description>Installation, host checks and local clusters</description>
  <dependencies>
    <dependency><groupId>io.trireme</groupId><artifactId>operations</artifactId></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>operations</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>apiserver</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-client</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>fixtures</id><phase>package</phase><goals><goal>test-jar</goal></goals>
            <configuration><excludes><exclude>**/*Test.class</exclude><exclude>**/*IT.class</exclude></excludes></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
