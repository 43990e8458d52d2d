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
  <artifactId>deploy</artifactId>
  <description>The trireme command, the embedded control plane, packages and units</description>
  <properties>
    <!-- All jars that `./trireme` runs on are in lib/ of it; `./trireme build` makes a new one aside. -->
    <dist>${project.build.directory}/dist</dist>
  </properties>
  <dependencies>
    <dependency><groupId>io.trireme</groupId><artifactId>server</artifactId></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>machine</artifactId></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>chaos</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>compile</scope></dependency>
    <!-- For ControlPlaneExtension. Its users bring JUnit, which must stay out of the distribution. -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>data-protection</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>machine</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>apiserver</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.trireme</groupId><artifactId>api-machinery</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.kubernetes</groupId><artifactId>client-java</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- The classes mostly wait for their servers, so several run at once and share one warm JVM. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- A fixed number of carriers keeps `trireme server` in this process from changing it. -->
          <argLine>${test.jvm.args} -Xmx3g -Djdk.virtualThreadScheduler.parallelism=4 ${test.jit.args}</argLine>
          <systemPropertyVariables>
            <junit.jupiter.execution.parallel.enabled>true</junit.jupiter.execution.parallel.enabled>
            <junit.jupiter.execution.parallel.mode.classes.default>concurrent</junit.jupiter.execution.parallel.mode.classes.default>
            <junit.jupiter.execution.parallel.config.strategy>fixed</junit.jupiter.execution.parallel.config.strategy>
            <junit.jupiter.execution.parallel.config.fixed.parallelism>4</junit.jupiter.execution.parallel.config.fixed.parallelism>
            <!-- The pool would otherwise start another class whenever a test waits for a future. -->
            <junit.jupiter.execution.parallel.config.fixed.max-pool-size>4</junit.jupiter.execution.parallel.config.fixed.max-pool-size>
            <junit.jupiter.testclass.order.default>org.junit.jupiter.api.ClassOrderer$ClassName</junit.jupiter.testclass.order.default>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>distribution</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${dist}/lib</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
              <excludeArtifactIds>rocksdbjni,bcprov-jdk18on,bcpkix-jdk18on,bcutil-jdk18on</excludeArtifactIds>
              <excludeGroupIds>software.amazon</excludeGroupIds>
            </configuration>
          </execution>
          <execution>
            <!-- With their group, since names such as `utils` and `annotations` say nothing. -->
            <id>distribution-s3</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${dist}/lib</outputDirectory>
              <includeGroupIds>software.amazon</includeGroupIds>
              <prependGroupId>true</prependGroupId>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- RocksDB comes with native code for fifteen platforms, 92 MB; the distribution has that
             of the machine it is built on (all of it where that machine is none of these). -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- For BuildVersion. The file is empty without git or outside a clone. -->
            <id>commit</id><phase>generate-resources</phase><goals><goal>run</goal></goals>
            <configuration>
              <target>
                <exec executable="git" failifexecutionfails="false" outputproperty="git.commit" errorproperty="git.error">
                  <arg value="--git-dir=${project.basedir}/../.git"/>
                  <arg line="rev-parse --short=12 HEAD"/>
                </exec>
                <property name="git.commit" value=""/>
                <mkdir dir="${project.build.outputDirectory}/io/trireme/deploy"/>
                <echo file="${project.build.outputDirectory}/io/trireme/deploy/clone-commit.txt" message="${git.commit}"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- The class path is all of that directory, so the jars of another version must go. -->
            <id>remove-other-version</id><phase>prepare-package</phase><goals><goal>run</goal></goals>
            <configuration>
              <target>
                <available property="same.version" file="${dist}/lib/${project.build.finalName}.jar"/>
                <delete>
                  <fileset dir="${dist}/lib" erroronmissingdir="false"><exclude name="*" if="same.version"/></fileset>
                </delete>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>own-jar</id><phase>package</phase><goals><goal>run</goal></goals>
            <configuration>
              <target><copy file="${project.build.directory}/${project.build.finalName}.jar" todir="${dist}/lib"/></target>
            </configuration>
          </execution>
          <execution>
            <id>rocksdb-for-this-platform</id><phase>package</phase><goals><goal>run</goal></goals>
            <configuration>
              <target>
                <condition property="native" value="librocksdbjni-linux64*.so"><os name="Linux" arch="amd64"/></condition>
                <condition property="native" value="librocksdbjni-linux-aarch64*.so"><os name="Linux" arch="aarch64"/></condition>
                <condition property="native" value="librocksdbjni-osx-x86_64.jnilib"><os family="mac" arch="x86_64"/></condition>
                <condition property="native" value="librocksdbjni-osx-arm64.jnilib"><os family="mac" arch="aarch64"/></condition>
                <property name="native" value="librocksdbjni-*"/>
                <basename property="rocksdb.file" file="${org.rocksdb:rocksdbjni:jar}"/>
                <zip destfile="${dist}/lib/${rocksdb.file}" modificationtime="${project.build.outputTimestamp}">
                  <zipfileset src="${org.rocksdb:rocksdbjni:jar}" excludes="librocksdbjni-*"/>
                  <zipfileset src="${org.rocksdb:rocksdbjni:jar}" includes="${native}"/>
                </zip>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- An AOT cache leaves out the classes of signed jars, and each start would verify them. -->
            <id>bouncy-castle-unsigned</id><phase>package</phase><goals><goal>run</goal></goals>
            <configuration>
              <target>
                <macrodef name="unsign">
                  <attribute name="jar"/>
                  <sequential>
                    <local name="file"/>
                    <basename property="file" file="@{jar}"/>
                    <jar destfile="${dist}/lib/${file}" modificationtime="${project.build.outputTimestamp}">
                      <zipfileset src="@{jar}" excludes="META-INF/*.SF META-INF/*.RSA META-INF/*.DSA"/>
                      <manifest><attribute name="Multi-Release" value="true"/></manifest>
                    </jar>
                  </sequential>
                </macrodef>
                <unsign jar="${org.bouncycastle:bcprov-jdk18on:jar}"/>
                <unsign jar="${org.bouncycastle:bcpkix-jdk18on:jar}"/>
                <unsign jar="${org.bouncycastle:bcutil-jdk18on:jar}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
