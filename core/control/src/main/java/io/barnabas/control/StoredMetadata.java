package io.barnabas.control;

import io.barnabas.control.identity.DirectoryIdentity;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.cluster.RebootstrappedBrokers;
import io.barnabas.metadata.cluster.RecoveredTopic;
import io.barnabas.metadata.cluster.SkippedEpochsAndIds;
import io.barnabas.metadata.history.ClusterHistory;
import io.barnabas.metadata.history.MetadataSnapshot;
import io.barnabas.metadata.partition.RestoredMetadata;
import io.barnabas.quorum.InitialState;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.SingleNodeOptions;
import io.barnabas.quorum.SingleNodeQuorum;
import io.barnabas.quorum.StoredEntries;
import io.barnabas.world.Disk;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;

/** Reads and writes the cluster metadata of a stopped node. */
public final class StoredMetadata {
  private StoredMetadata() {}

  /**
   * Replays a stopped node's metadata log, and returns the resulting image.
   *
   * @throws IOException if the log is corrupt, or belongs to a newer release or another cluster;
   *     the message is for the operator
   */
  public static ClusterImage read(World world, String clusterId, StoredEntries stored)
      throws IOException {
    return replay(world, clusterId, stored).image();
  }

  private static MetadataSnapshot replay(World world, String clusterId, StoredEntries stored)
      throws IOException {
    CommittedState state =
        new CommittedState(world.threads().newMonitor(), ClusterImage.empty(clusterId));
    stored.replay(state);
    state.checkReplayed(clusterId);
    return new MetadataSnapshot(state.image(), state.history());
  }

  /**
   * Adds topics to the metadata of a stopped standalone node whose data directories contain their
   * partitions.
   *
   * @param folder the folder of the metadata log; created if it is missing
   */
  public static void addRecoveredTopics(
      World world, DirectoryIdentity node, Path folder, List<RecoveredTopic> topics)
      throws IOException {
    String clusterId = node.clusterId().orElseThrow();
    CommittedState state =
        new CommittedState(world.threads().newMonitor(), ClusterImage.empty(clusterId));
    QuorumMember self = new QuorumMember(node.nodeId(), new UUID(0, 0), "", 0);
    try (SingleNodeQuorum quorum =
        SingleNodeQuorum.open(world, self, folder, SingleNodeOptions.defaults())) {
      quorum.start(state);
      for (RecoveredTopic topic : topics) {
        ClusterImage image = state.image();
        long nowMs = world.clock().wallTimeMillis();
        List<MetadataRecord> records = new ArrayList<>(topic.records(image, node.nodeId()));
        records.add(SkippedEpochsAndIds.skipProducerIdsRecord(image.nextProducerId(), nowMs));
        byte[] entry =
            MetadataEntry.encoded(image, image.activeController().epoch(), nowMs, records);
        quorum.propose(image.version(), entry).join();
        if (state.failure().isPresent()) {
          throw state.failure().get();
        }
      }
    } catch (CompletionException e) {
      throw new IOException("Cannot append to the metadata log: " + e.getMessage(), e);
    }
  }

  /**
   * Returns the initial state of a quorum that replaces a standalone node. The node's broker is
   * unregistered in it and must register again: a standalone node records no registration in its
   * data directories, so a cluster would mistake them for old copies.
   */
  public static InitialState initialStateFromStandaloneNode(
      World world, String clusterId, StoredEntries stored) throws IOException {
    MetadataSnapshot replayed = replay(world, clusterId, stored);
    ClusterImage alone = replayed.image();
    // A standalone node begins an epoch at each start and writes an entry in it, so no epoch
    // exceeds this value.
    int lastEpoch = Math.toIntExact(alone.version() + 1);
    List<MetadataRecord> records = new ArrayList<>();
    alone
        .brokers()
        .values()
        .forEach(broker ->
            records.add(new MetadataRecord.BrokerUnregistered(broker.id(), broker.epoch())));
    ClusterImage image = alone.apply(records);
    return new InitialState(
        image.version(), lastEpoch, new MetadataSnapshot(image, replayed.history()).encode());
  }

  /**
   * Returns the initial state of the quorum for a cluster that is taken over from Kafka with this
   * image.
   */
  public static InitialState initialStateForTakeover(ClusterImage image) {
    return new InitialState(
        image.version(),
        Math.toIntExact(image.version() + 1),
        new MetadataSnapshot(image, ClusterHistory.EMPTY).encode());
  }

  /**
   * Writes the initial metadata of a cluster that is taken over from Kafka into a new folder, in
   * the format of a standalone node's metadata.
   */
  public static void createForTakeover(Disk disk, Path folder, ClusterImage image)
      throws IOException {
    SingleNodeQuorum.create(disk, folder, initialStateForTakeover(image));
  }

  /**
   * Returns the initial state of a quorum that is re-bootstrapped from one node's metadata. That
   * metadata may lack the last entries, so epochs and producer IDs are raised above any that may be
   * in use.
   *
   * @param givenUp the nodes that the operator has declared permanently lost
   * @param restored whether the metadata comes from a backup
   */
  public static InitialState initialStateForRebootstrap(
      World world, String clusterId, StoredEntries stored, Set<Integer> givenUp, boolean restored)
      throws IOException {
    long nowMs = world.clock().wallTimeMillis();
    MetadataSnapshot later = replay(world, clusterId, stored);
    later = later.apply(SkippedEpochsAndIds.skipRecords(later.image(), nowMs), nowMs);
    later = later.apply(RebootstrappedBrokers.records(later.image(), givenUp), nowMs);
    if (restored) {
      later = later.apply(RestoredMetadata.records(later.image()), nowMs);
    }
    return new InitialState(
        later.image().version(), later.image().activeController().epoch(), later.encode());
  }
}
