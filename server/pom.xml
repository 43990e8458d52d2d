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
  <artifactId>server</artifactId>
  <description>One server, wired by hand, and the console</description>
  <dependencies>
    <dependency><groupId>io.trireme</groupId><artifactId>operations</artifactId></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>metrics-server</artifactId></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>server-config</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>serving</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>apiserver</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>api-machinery</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <!-- The console serves the runbooks, and the parts of the manual that they link to. -->
      <resource>
        <directory>../docs</directory>
        <targetPath>io/trireme/server/console</targetPath>
        <includes>
          <include>concepts/*.md</include>
          <include>getting-started/*.md</include>
          <include>reference/*.md</include>
          <include>runbooks/*.md</include>
          <include>tasks/*.md</include>
        </includes>
      </resource>
    </resources>
  </build>
  <profiles>
    <profile>
      <!-- Every recorded scenario of the controllers, or some with -Dscenarios=job,deployment#3:
           mvn -pl server -am -Pscenarios test -Dtest=ScenarioReplayTest -Dsurefire.failIfNoSpecifiedTests=false -->
      <id>scenarios</id>
      <properties><scenarios>all</scenarios></properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables><scenarios>${scenarios}</scenarios></systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
