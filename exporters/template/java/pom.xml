<?xml version="1.0" encoding="UTF-8"?>
<!-- `mvn test` runs Waggle's report card. `mvn package` also builds target/exporter.jar,
     and tests that it works alone. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>
  <artifactId>my-exporter</artifactId>
  <version>0.1.0</version>

  <properties>
    <!-- The broker must load the JAR: Zeebe supports Java 25 only from 8.9. -->
    <maven.compiler.release>21</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- The API to compile against. The card runs with it, unless its scenario has a version. -->
    <zeebe.version>8.10.0</zeebe.version>
  </properties>

  <dependencies>
    <!-- The broker provides these two. They are Apache-2.0; the exclusions keep out
         camunda-security-protocol, which is not open source. -->
    <dependency>
      <groupId>io.camunda</groupId>
      <artifactId>zeebe-exporter-api</artifactId>
      <version>${zeebe.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion><groupId>io.camunda</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.camunda</groupId>
      <artifactId>zeebe-protocol</artifactId>
      <version>${zeebe.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion><groupId>io.camunda</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- Annotations of the protocol's classes; javac warns if they are missing. -->
    <dependency>
      <groupId>org.immutables</groupId>
      <artifactId>value-annotations</artifactId>
      <version>2.12.3</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.immutables</groupId>
      <artifactId>annotate</artifactId>
      <version>2.12.2</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>6.1.3</version>
      <scope>test</scope>
    </dependency>
    <!-- `script/install-junit` in Waggle's repository installs it. -->
    <dependency>
      <groupId>waggle</groupId>
      <artifactId>waggle-junit</artifactId>
      <version>0.11.0</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>exporter</finalName>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.5.1</version>
        <configuration><forceCreation>true</forceCreation></configuration>
      </plugin>
      <!-- A broker loads one JAR, so it must contain the exporter's libraries. -->
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <configuration>
          <createDependencyReducedPom>false</createDependencyReducedPom>
          <filters>
            <filter>
              <artifact>*:*</artifact>
              <excludes>
                <exclude>META-INF/MANIFEST.MF</exclude>
                <exclude>**/module-info.class</exclude>
              </excludes>
            </filter>
          </filters>
          <transformers>
            <!-- Libraries may have classes for particular versions of Java. -->
            <transformer
                implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
              <manifestEntries><Multi-Release>true</Multi-Release></manifestEntries>
            </transformer>
            <!-- Merges the files in META-INF/services; otherwise only one of each name is kept. -->
            <transformer
                implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"
            />
          </transformers>
        </configuration>
        <executions>
          <execution><goals><goal>shade</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
        <executions>
          <!-- Runs one case again, on that JAR instead of the class path. It must follow `shade`. -->
          <execution>
            <id>packaged-jar</id>
            <phase>package</phase>
            <goals><goal>test</goal></goals>
            <configuration>
              <test>ReportCardTest#card</test>
              <reportNameSuffix>jar</reportNameSuffix>
              <systemPropertyVariables>
                <waggle.jar>target/exporter.jar</waggle.jar>
              </systemPropertyVariables>
              <environmentVariables>
                <WAGGLE_OPTIONS>--only steady</WAGGLE_OPTIONS>
              </environmentVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
