package io.barnabas.takeover.source;

import io.barnabas.world.Disk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * Kafka's {@code meta.properties}.
 *
 * @param directoryId empty before Kafka 3.7
 * @param isOfZooKeeper whether the broker had its metadata there
 */
public record KafkaIdentity(
    String clusterId, int nodeId, Optional<Uuid> directoryId, boolean isOfZooKeeper) {
  public static final String FILE = "meta.properties";

  public static KafkaIdentity read(Disk disk, Path file) throws IOException {
    Properties properties = new Properties();
    try {
      properties.load(new ByteArrayInputStream(Disk.read(disk, file).array()));
      String version = properties.getProperty("version", "0");
      String node = properties.getProperty(version.equals("0") ? "broker.id" : "node.id");
      String cluster = properties.getProperty("cluster.id");
      if (!Set.of("0", "1").contains(version) || node == null || cluster == null) {
        throw new IOException(file + " does not name a node and a cluster as Kafka 2.8 to 4.4 do");
      }
      return new KafkaIdentity(
          cluster,
          Integer.parseInt(node),
          Optional.ofNullable(properties.getProperty("directory.id")).map(Uuid::fromString),
          version.equals("0"));
    } catch (IllegalArgumentException e) {
      throw new IOException("%s is corrupt: %s".formatted(file, e.getMessage()), e);
    }
  }
}
