package io.barnabas.metadata;

import io.barnabas.metadata.MetadataRecord.FeatureRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The features that this release supports, under Kafka's names, and their levels.
 *
 * <p>Clients, tools and frameworks choose their behaviour by the levels that the cluster reports.
 * New clusters begin with the newest levels. Existing clusters raise them with UpdateFeatures once
 * all their nodes support them.
 *
 * <p>{@code barnabas.version} determines which releases' nodes may be in the cluster. The first
 * release has level 0 and does not list the feature; this release has level 4. Metadata records,
 * files and records that older nodes cannot read are written only from the level of the release
 * that introduced them. An operator raises the level once no node needs to be downgraded, or the
 * cluster does so after a delay.
 *
 * <p>{@code transaction.version} 2 gives each transaction its own producer epoch (KIP-890). Older
 * clients, and all clients at level 0, keep their epoch. A cluster gets it together with the level
 * of {@code barnabas.version} that allows transactions. The same holds for {@code streams.version}
 * 1, which enables groups of Kafka Streams' own protocol (KIP-1071).
 *
 * <p>{@code share.version} 1 enables share groups (KIP-932), and 2 their dead letters (KIP-1191). A
 * cluster gets it together with level 2 of {@code barnabas.version}.
 *
 * <p>{@code group.version} 1 enables groups of the consumer protocol (KIP-848), which are refused
 * at level 0. Every other feature has a single level that cannot be lowered, because nodes
 * implement nothing else: {@code metadata.version} 33 is that of Kafka 4.4, {@code
 * eligible.leader.replicas.version} 1 enables the ELR (KIP-966), and {@code kraft.version} 1 allows
 * adding and removing voters.
 */
public final class Features {
  /** The name of Kafka's metadata version feature, which every cluster has. */
  public static final String METADATA_VERSION = "metadata.version";

  /** The name of the feature that enables groups of the consumer protocol (KIP-848). */
  public static final String GROUP_VERSION = "group.version";

  /** The name of the feature that enables groups of Kafka Streams' own protocol (KIP-1071). */
  public static final String STREAMS_VERSION = "streams.version";

  /** The name of the feature that enables share groups and their dead letters. */
  public static final String SHARE_VERSION = "share.version";

  /** The name of the feature that selects the transaction protocol that clients use (KIP-890). */
  public static final String TRANSACTION_VERSION = "transaction.version";

  /**
   * The name of the feature whose level determines which Barnabas releases may be in the cluster.
   */
  public static final String RELEASE = "barnabas.version";

  private static final List<FeatureRange> SUPPORTED =
      List.of(
          new FeatureRange(RELEASE, (short) 0, (short) 4),
          new FeatureRange(METADATA_VERSION, (short) 33, (short) 33),
          new FeatureRange("eligible.leader.replicas.version", (short) 1, (short) 1),
          new FeatureRange("kraft.version", (short) 1, (short) 1),
          new FeatureRange(GROUP_VERSION, (short) 0, (short) 1),
          new FeatureRange(SHARE_VERSION, (short) 0, (short) 2),
          new FeatureRange(STREAMS_VERSION, (short) 0, (short) 1),
          new FeatureRange(TRANSACTION_VERSION, (short) 0, (short) 2));

  private Features() {}

  /**
   * Returns the range of levels that this release supports for each feature. A node reports them
   * when it registers.
   */
  public static List<FeatureRange> supported() {
    return SUPPORTED;
  }

  /**
   * Returns the cluster's level of {@code barnabas.version}, which determines the formats that
   * nodes write.
   */
  public static short release(ClusterImage image) {
    return image.features().getOrDefault(RELEASE, (short) 0);
  }

  /**
   * Returns the level of {@code barnabas.version} that the cluster will have after the given
   * metadata records.
   */
  public static short release(ClusterImage image, List<MetadataRecord> records) {
    return level(RELEASE, image, records);
  }

  public static short level(String name, ClusterImage image, List<MetadataRecord> records) {
    short level = image.features().getOrDefault(name, (short) 0);
    for (MetadataRecord record : records) {
      if (record instanceof MetadataRecord.FeatureLevelSet(String feature, short set)
          && feature.equals(name)) {
        level = set;
      }
    }
    return level;
  }

  /** The cluster's level of {@code share.version}. */
  public static short shareVersion(ClusterImage image) {
    return image.features().getOrDefault(SHARE_VERSION, (short) 0);
  }

  /** Returns the highest level of {@code barnabas.version} that this release supports. */
  public static short newestRelease() {
    return supported(RELEASE).orElseThrow().maxLevel();
  }

  /**
   * Checks that this release supports all feature levels of the cluster, so that this node can be a
   * member.
   *
   * @throws org.apache.kafka.common.errors.UnsupportedVersionException with a message for the
   *     operator
   */
  public static void checkSupport(ClusterImage image) {
    FeatureLevels.checkSupport("node", image.features(), SUPPORTED);
  }

  public static Optional<FeatureRange> supported(String feature) {
    return find(SUPPORTED, feature);
  }

  public static Optional<FeatureRange> find(List<FeatureRange> ranges, String feature) {
    return ranges.stream().filter(range -> range.name().equals(feature)).findFirst();
  }

  /**
   * Returns the records that set every feature to its newest level, for a new cluster that has no
   * levels yet. Its first controller commits them before anything else. For any other cluster the
   * list is empty.
   */
  public static List<MetadataRecord> bootstrapRecords(ClusterImage image) {
    List<MetadataRecord> records = new ArrayList<>();
    if (image.features().isEmpty()) {
      SUPPORTED.forEach(
          range -> records.add(new MetadataRecord.FeatureLevelSet(range.name(), range.maxLevel())));
    }
    return records;
  }
}
