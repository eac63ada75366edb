package io.barnabas.takeover.source;

import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.takeover.findings.Findings;
import io.barnabas.takeover.source.KafkaMetadata.Broker;
import io.barnabas.takeover.source.KafkaMetadata.Position;
import io.barnabas.takeover.source.KafkaMetadata.Topic;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigResource;

/** Reads a cluster's metadata from the newest of several ZooKeeper servers' files. */
public final class ZooKeeperMetadata {
  private static final String TOPICS = "/brokers/topics";

  private final Znodes znodes;
  private final Findings findings;
  private final Map<ConfigResource, Map<String, String>> configs = new HashMap<>();

  private final List<ZooKeeperTree> trees = new ArrayList<>();
  private final int namedServers;

  /**
   * Reads the znodes.
   *
   * @param directories one for each server
   * @param connect the value of zookeeper.connect, which may end in a chroot
   */
  public ZooKeeperMetadata(Disk disk, Set<Path> directories, String connect, Findings findings)
      throws IOException {
    this.findings = findings;
    for (Path directory : directories) {
      trees.add(new ZooKeeperTree(disk, directory));
    }
    namedServers = connect.split(",", -1).length;
    znodes =
        new Znodes(
            Collections.max(trees, Comparator.comparingLong(ZooKeeperTree::zxid)),
            connect.strip().replaceFirst("^[^/]*", "").replaceFirst("/$", ""));
  }

  /**
   * Records an obstacle if ZooKeeper's files may be outdated: they are not from a majority of its
   * servers, or brokers are still registered. A dry run does not need this check.
   */
  public void checkUpToDate() {
    checkMajority();
    checkStopped();
  }

  /**
   * Records an obstacle if this broker has folders of topics that ZooKeeper's files lack. The
   * takeover would leave these out, perhaps only because the files are outdated.
   *
   * @param storedTopics the topics that have folders on this broker
   */
  public void checkHasTopics(Set<String> storedTopics) {
    List<String> unknown =
        storedTopics.stream().filter(topic -> !znodes.has(TOPICS + "/" + topic)).toList();
    if (!unknown.isEmpty()) {
      findings.obstacle(
          ("ZooKeeper's files lack the topics %s, which have folders here. Use its newest files. If"
                  + " the topics were deleted, move their folders elsewhere.")
              .formatted(unknown));
    }
  }

  /**
   * Records an obstacle unless the files come from a majority of ZooKeeper's servers. The files may
   * not list the ensemble's members, which ZooKeeper records without a transaction.
   */
  private void checkMajority() {
    long present = trees.stream().map(ZooKeeperTree::server).distinct().count();
    long voters = znodes.tree().voterCount();
    if (voters == 0 && znodes.tree().isOfEnsemble() && 2 * present <= Math.max(2, namedServers)) {
      findings.obstacle(
          "ZooKeeper's files do not say how many servers it has. Name the files of a majority, each"
              + " with --zookeeper-data DIR. If it has only one, name two copies without its"
              + " myid.");
    } else if (2 * present <= voters) {
      findings.obstacle(
          "ZooKeeper has %s servers. Name the files of a majority, each with --zookeeper-data DIR."
              .formatted(voters));
    }
  }

  /**
   * Records an obstacle if brokers are still registered in ZooKeeper's files. Files copied while a
   * broker ran may lack later changes, such as a DENY ACL.
   */
  private void checkStopped() {
    List<String> registered = znodes.children("/brokers/ids");
    if (!registered.isEmpty()) {
      findings.obstacle(
          ("The brokers %s are still registered in ZooKeeper's files, so these may be outdated."
                  + " Stop Kafka, let ZooKeeper run for a minute without it, and use its files"
                  + " from then.")
              .formatted(registered));
    }
  }

  public KafkaMetadata read() throws IOException {
    String clusterId =
        znodes
            .read("/cluster/id", Znodes.ClusterId.class, 1)
            .orElseThrow(() ->
                new IOException(
                    "ZooKeeper has no Kafka cluster at %s/. Check zookeeper.connect"
                        .formatted(znodes.chroot())))
            .id();
    if (znodes.has("/migration")) {
      findings.obstacle(
          "A migration from ZooKeeper to KRaft has begun. Finalize it and take over the KRaft"
              + " cluster, or revert it and delete the znode /migration.");
    }
    List<Topic> topics = topics();
    for (String broker : znodes.children("/config/brokers")) {
      String name = broker.equals(ZooKeeperSecurity.DEFAULT) ? "" : broker;
      configs.put(
          new ConfigResource(ConfigResource.Type.BROKER, name), znodes.config("brokers/" + broker));
    }
    return new KafkaMetadata(
        clusterId,
        Position.ofZooKeeper(znodes.tree().zxid()),
        brokers(topics),
        topics,
        configs,
        Map.of(),
        znodes
            .read("/latest_producer_id_block", Znodes.ProducerIdBlock.class, 1)
            .map(block -> block.block_end() + 1)
            .orElse(0L),
        new ZooKeeperSecurity(znodes, findings).read(),
        Map.of());
  }

  private List<Topic> topics() throws IOException {
    List<Topic> topics = new ArrayList<>();
    for (String name : znodes.children(TOPICS)) {
      if (znodes.has("/admin/delete_topics/" + name)) {
        findings.note("The topic %s was being deleted, and is left out.".formatted(name));
      } else {
        topics.add(topic(name));
        configs.put(
            new ConfigResource(ConfigResource.Type.TOPIC, name), znodes.config("topics/" + name));
      }
    }
    return topics;
  }

  private Topic topic(String name) throws IOException {
    String path = TOPICS + "/" + name;
    Znodes.Assignment assigned =
        znodes
            .read(path, Znodes.Assignment.class, 3)
            .orElseThrow(() -> new IOException("The znode %s is empty".formatted(path)));
    Map<Integer, PartitionImage> partitions = new TreeMap<>();
    for (Map.Entry<Integer, List<Integer>> each : assigned.partitions().entrySet()) {
      // A partition has no state until it has had a leader.
      Znodes.LeaderAndIsr state =
          znodes
              .read(
                  "%s/partitions/%s/state".formatted(path, each.getKey()),
                  Znodes.LeaderAndIsr.class,
                  1)
              .orElse(new Znodes.LeaderAndIsr(PartitionImage.NO_LEADER, 0, List.of()));
      partitions.put(
          each.getKey(),
          new PartitionImage(
              each.getValue(),
              List.of(),
              state.isr(),
              List.of(),
              List.of(),
              assigned.adding_replicas().getOrDefault(each.getKey(), List.of()),
              assigned.removing_replicas().getOrDefault(each.getKey(), List.of()),
              state.leader(),
              state.leader_epoch(),
              0,
              List.of(),
              IsrTrust.FULL));
    }
    return new Topic(name, assigned.topic_id(), partitions);
  }

  /**
   * Derives the brokers from the topics' replica assignments, because ZooKeeper deletes a broker's
   * registration when the broker stops.
   */
  private static Map<Integer, Broker> brokers(List<Topic> topics) {
    Map<Integer, Broker> brokers = new TreeMap<>();
    topics.stream()
        .flatMap(topic -> topic.partitions().values().stream())
        .flatMap(partition -> partition.replicas().stream())
        .forEach(id -> brokers.put(id, new Broker(-1, Optional.empty(), List.of())));
    return brokers;
  }
}
