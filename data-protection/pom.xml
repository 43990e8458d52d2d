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
  <artifactId>data-protection</artifactId>
  <description>Backups, the archive, history and undelete, encryption at rest, and the import</description>
  <dependencies>
    <dependency><groupId>io.trireme</groupId><artifactId>server-config</artifactId></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>node</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>server-config</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <!-- For the fuzz targets. -->
    <dependency><groupId>io.trireme</groupId><artifactId>api-machinery</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><scope>test</scope></dependency>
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
