<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>raftperf</groupId>
    <artifactId>raftperf-wire</artifactId>
    <version>0.1.0</version>
    <relativePath>../../../wire/java</relativePath>
  </parent>
  <artifactId>raftperf-sofajraft</artifactId>

  <properties>
    <raftperf.main>raftperf.sofajraft.JRaftNode</raftperf.main>
    <raftperf.library.group>com.alipay.sofa</raftperf.library.group>
    <raftperf.library.module>jraft-core</raftperf.library.module>
    <raftperf.library.version>1.4.1</raftperf.library.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>com.alipay.sofa</groupId>
      <artifactId>jraft-core</artifactId>
      <version>${raftperf.library.version}</version>
      <exclusions>
        <!-- Only the optional segment log uses it. -->
        <exclusion><groupId>net.java.dev.jna</groupId><artifactId>jna</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
      <version>1.7.36</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>1.7.36</version>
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
