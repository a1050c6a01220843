<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>raftperf</groupId>
    <artifactId>raftperf-wire</artifactId>
    <version>0.1.0</version>
    <relativePath>../../../wire/java</relativePath>
  </parent>
  <artifactId>raftperf-ratis</artifactId>

  <properties>
    <raftperf.main>raftperf.ratis.RatisNode</raftperf.main>
    <raftperf.library.group>org.apache.ratis</raftperf.library.group>
    <raftperf.library.module>ratis-server</raftperf.library.module>
    <raftperf.library.version>3.3.0</raftperf.library.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
      <version>${raftperf.library.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-grpc</artifactId>
      <version>${raftperf.library.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-metrics-default</artifactId>
      <version>${raftperf.library.version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
      <version>2.0.17</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>2.0.17</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
