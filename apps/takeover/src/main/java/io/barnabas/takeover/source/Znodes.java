package io.barnabas.takeover.source;

import io.barnabas.reports.json.InvalidJsonException;
import io.barnabas.reports.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * Reads Kafka's znodes below its chroot. The nested records mirror the keys of their JSON, as far
 * as a takeover needs them. Kafka's own parsers were in its Scala broker, and were removed in 4.0.
 */
record Znodes(ZooKeeperTree tree, String chroot) {
  private record Versioned(int version) {}

  record ClusterId(String id) {}

  record Assignment(
      Optional<Uuid> topic_id,
      Map<Integer, List<Integer>> partitions,
      Map<Integer, List<Integer>> adding_replicas,
      Map<Integer, List<Integer>> removing_replicas) {}

  record LeaderAndIsr(int leader, int leader_epoch, List<Integer> isr) {}

  record Config(Map<String, String> config) {}

  record ProducerIdBlock(long block_end) {}

  record Acls(List<Acl> acls) {}

  record Acl(String principal, String host, String operation, String permissionType) {}

  record Token(
      String tokenId,
      String owner,
      Optional<String> tokenRequester,
      List<String> renewers,
      long issueTimestamp,
      long maxTimestamp,
      long expiryTimestamp) {}

  /**
   * Parses a znode's JSON. Returns empty if the znode is missing or has no data.
   *
   * @param newestVersion the newest version of this JSON that Kafka writes; a higher one is refused
   */
  <T> Optional<T> read(String path, Class<T> type, int newestVersion) throws IOException {
    Optional<byte[]> json = tree.data(chroot + path);
    try {
      if (json.isPresent() && Json.read(json.get(), Versioned.class).version() > newestVersion) {
        throw new IOException("The znode %s has an unknown version".formatted(chroot + path));
      }
      return json.map(bytes -> Json.read(bytes, type));
    } catch (InvalidJsonException e) {
      throw new IOException(
          "The znode %s cannot be read: %s".formatted(chroot + path, e.getMessage()), e);
    }
  }

  /** The settings in a znode below /config. */
  Map<String, String> config(String path) throws IOException {
    return read("/config/" + path, Config.class, 1).map(Config::config).orElse(Map.of());
  }

  boolean has(String path) {
    return tree.has(chroot + path);
  }

  List<String> children(String path) {
    return tree.children(chroot + path);
  }
}
