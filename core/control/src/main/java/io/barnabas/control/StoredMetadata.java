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
   * Reads the metadata.
   *
   * @throws IOException if it is corrupt, of a newer release or of another cluster; the message is
   *     for the operator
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
   * Adds topics to the metadata of a stopped standalone node that has files of their partitions.
   *
   * @param folder of the metadata; created if it is missing
   */
  public static void add(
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
        records.add(SkippedEpochsAndIds.ofProducers(image.nextProducerId(), nowMs));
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
   * The first image of a quorum that follows a standalone node. It unregisters the node's broker,
   * which then registers anew: a standalone node notes no registration in its directories, so a
   * cluster would take them for old copies.
   */
  public static InitialState ofStandaloneNode(World world, String clusterId, StoredEntries stored)
      throws IOException {
    MetadataSnapshot replayed = replay(world, clusterId, stored);
    ClusterImage alone = replayed.image();
    // A standalone node begins an epoch at each start and writes an entry in it, so no epoch
    // is above this.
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

  /** The first state of a cluster that is taken over from Kafka with this image. */
  public static InitialState ofTakeover(ClusterImage image) {
    return new InitialState(
        image.version(),
        Math.toIntExact(image.version() + 1),
        new MetadataSnapshot(image, ClusterHistory.EMPTY).encode());
  }

  /** Writes that state into a new folder, in the form of a standalone node's metadata. */
  public static void createForTakeover(Disk disk, Path folder, ClusterImage image)
      throws IOException {
    SingleNodeQuorum.create(disk, folder, ofTakeover(image));
  }

  /**
   * The first image of a cluster that is re-bootstrapped from one node's metadata, which may lack
   * the last entries.
   *
   * @param givenUp the other nodes, if the operator has given them up
   * @param restored whether the metadata comes from a backup
   */
  public static InitialState perhapsIncomplete(
      World world, String clusterId, StoredEntries stored, Set<Integer> givenUp, boolean restored)
      throws IOException {
    long nowMs = world.clock().wallTimeMillis();
    MetadataSnapshot later = replay(world, clusterId, stored);
    later = later.apply(SkippedEpochsAndIds.after(later.image(), nowMs), nowMs);
    later = later.apply(RebootstrappedBrokers.records(later.image(), givenUp), nowMs);
    if (restored) {
      later = later.apply(RestoredMetadata.records(later.image()), nowMs);
    }
    return new InitialState(
        later.image().version(), later.image().activeController().epoch(), later.encode());
  }
}
