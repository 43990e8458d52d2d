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
  <artifactId>chaos-tests</artifactId>
  <description>Faults against real processes, histories checked</description>
  <dependencies>
    <!-- What `./trireme` runs must be packaged before the tests start it. The install test boots its machines with it. -->
    <dependency><groupId>io.trireme</groupId><artifactId>deploy</artifactId></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>chaos</artifactId></dependency>
    <!-- For a leader of the tests' own, a program like any other. -->
    <dependency><groupId>io.trireme</groupId><artifactId>leader-election</artifactId><scope>test</scope></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <!-- etcd's messages and stubs as jetcd has them, for clients that know nothing of the store's own. -->
    <dependency><groupId>io.etcd</groupId><artifactId>jetcd-grpc</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
    <!-- The two independent clients whose flows the tests in io.trireme.chaostests.clients drive. -->
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.kubernetes</groupId><artifactId>client-java</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.javaoperatorsdk</groupId><artifactId>operator-framework-core</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <environmentVariables>
            <!-- Servers here live for minutes: what the second compiler costs they would not win back. -->
            <TRIREME_SERVER_JAVA_OPTIONS>-XX:TieredStopAtLevel=1</TRIREME_SERVER_JAVA_OPTIONS>
          </environmentVariables>
        </configuration>
      </plugin>
      <plugin>
        <!-- The tests start hundreds of JVMs, and users run them with AOT caches too. -->
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>aot-caches</id><phase>pre-integration-test</phase><goals><goal>exec</goal></goals>
            <configuration>
              <skip>${aot.skip}</skip>
              <workingDirectory>${maven.multiModuleProjectDirectory}</workingDirectory>
              <executable>${maven.multiModuleProjectDirectory}/build/train</executable>
              <arguments>
                <argument>./trireme</argument>
                <argument>${maven.multiModuleProjectDirectory}/deploy/target/dist/aot</argument>
                <argument>${project.build.directory}/aot-caches.log</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- Every fault scenario: mvn -pl chaos-tests -am -Pchaos verify -Dit.test='io.trireme.chaostests.faults.*IT' … -->
      <id>chaos</id>
      <properties><excludedGroups/></properties>
    </profile>
    <profile>
      <!-- The clients' tests while one server after another is restarted: mvn -pl chaos-tests -am -Prestarts verify … -->
      <id>restarts</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <test>io.trireme.chaostests.clients.*IT</test>
              <systemPropertyVariables><clients.restarts>true</clients.restarts></systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- An hour of random faults, with a report: mvn -pl chaos-tests -am -Pnightly verify -->
      <id>nightly</id>
      <properties>
        <excludedGroups/>
        <faults.seconds>3600</faults.seconds>
        <faults.report>${project.build.directory}/random-faults.txt</faults.report>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <test>RandomFaultsIT</test>
              <systemPropertyVariables>
                <faults.seconds>${faults.seconds}</faults.seconds>
                <faults.report>${faults.report}</faults.report>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
