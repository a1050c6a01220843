<?xml version="1.0" encoding="UTF-8"?>
<!-- Three of these are the cluster under test. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>raftperf</groupId>
    <artifactId>raftperf-aeron</artifactId>
    <version>0.1.0</version>
  </parent>
  <artifactId>raftperf-aeron-server</artifactId>

  <dependencies>
    <dependency>
      <groupId>raftperf</groupId>
      <artifactId>raftperf-aeron-client</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <!-- The ledger, the store and the apply delay are those of the Java kit. -->
            <id>default-compile</id>
            <configuration>
              <compileSourceRoots>
                <root>${project.basedir}/src/main/java</root>
                <root>${project.basedir}/../../../wire/java/src/main/java</root>
              </compileSourceRoots>
              <includes>
                <include>raftperf/aeron/**/*.java</include>
                <include>raftperf/wire/ApplyDelay.java</include>
                <include>raftperf/wire/Ledger.java</include>
                <include>raftperf/wire/Store.java</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
