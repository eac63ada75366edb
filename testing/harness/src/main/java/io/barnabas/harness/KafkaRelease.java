package io.barnabas.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The releases of Apache Kafka that tests start, with the place of their metadata. */
public enum KafkaRelease {
  ZOOKEEPER_2_8("2.8.2"),
  ZOOKEEPER_3_9("3.9.1"),
  KRAFT_3_3("3.3.2"),
  KRAFT_3_9("3.9.1"),
  /** The oracle, which the build has resolved. */
  KRAFT_4_4("");

  /** Not a module of the build, so that only those who start such a broker download it. */
  private static final String POM =
      """
      <project>
        <modelVersion>4.0.0</modelVersion>
        <groupId>io.barnabas</groupId>
        <artifactId>old-kafka</artifactId>
        <version>0</version>
        <dependencies>
          <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-simple</artifactId>
            <version>1.7.30</version>
          </dependency>
          <dependency>
            <groupId>org.apache.kafka</groupId>
            <artifactId>kafka_2.13</artifactId>
            <version>{version}</version>
          </dependency>
        </dependencies>
      </project>
      """;

  private final String version;

  KafkaRelease(String version) {
    this.version = version;
  }

  public boolean hasZooKeeper() {
    return this == ZOOKEEPER_2_8 || this == ZOOKEEPER_3_9;
  }

  /** Has Maven resolve the jars, once for each build. */
  public String classPath() throws IOException, InterruptedException {
    if (this == KRAFT_4_4) {
      return ClassPaths.ofBuild().kafka();
    }
    Path home = Files.createDirectories(ClassPaths.target().resolve("kafka-" + version));
    Path jars = home.resolve("kafka.classpath");
    if (!Files.exists(jars)) {
      Path pom = Files.writeString(home.resolve("pom.xml"), POM.replace("{version}", version));
      Commands.run(
          List.of(
              "mvn",
              "--batch-mode",
              "--quiet",
              "--file",
              pom.toString(),
              "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath",
              "-Dmdep.outputFile=" + jars));
    }
    return Files.readString(jars).strip();
  }
}
