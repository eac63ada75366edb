package io.barnabas.metadata;

import io.barnabas.metadata.MetadataRecord.FeatureRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The features that this release knows, by Kafka's names, and at which levels.
 *
 * <p>A level is a promise: clients, tools and frameworks behave by the levels that the cluster
 * names. New clusters begin with the newest levels, and others raise them by UpdateFeatures once
 * all their nodes support them.
 *
 * <p>{@code barnabas.version} says which releases' nodes may be in the cluster. Level 0 is that of
 * the first release, which does not name it; level 4 is that of this one. Metadata records, files
 * and records that older nodes cannot read wait for the level of the release that brought them. An
 * operator raises it when no node is to go back, or the cluster does after a while.
 *
 * <p>{@code transaction.version} 2 gives each transaction an epoch of its own (KIP-890). Clients
 * that know no other way, and all clients at level 0, keep their epoch. A cluster gets it together
 * with the level of {@code barnabas.version} that allows transactions. The same holds for {@code
 * streams.version} 1, that of the groups of Kafka Streams' own protocol (KIP-1071).
 *
 * <p>{@code share.version} 1 enables share groups (KIP-932), and 2 their dead letters (KIP-1191). A
 * cluster gets it together with level 2 of {@code barnabas.version}.
 *
 * <p>{@code group.version} 1 is that of groups of the consumer protocol (KIP-848), which are
 * refused where it is 0. Each other known feature has one level, which cannot be lowered: nodes
 * have no other way to work. {@code metadata.version} 33 is that of Kafka 4.4, {@code
 * eligible.leader.replicas.version} 1 that replicas may lead which were in sync last (KIP-966),
 * {@code kraft.version} 1 that voters can be added and removed.
 */
public final class Features {
  /** The feature that every cluster has, as Kafka names it. */
  public static final String METADATA_VERSION = "metadata.version";

  /** The feature that says whether there are groups of the consumer protocol. */
  public static final String GROUP_VERSION = "group.version";

  /** The feature that says whether there are groups of Kafka Streams' own protocol. */
  public static final String STREAMS_VERSION = "streams.version";

  /** The feature that says whether there are share groups, and dead letters. */
  public static final String SHARE_VERSION = "share.version";

  /** The feature that says how clients end transactions. */
  public static final String TRANSACTION_VERSION = "transaction.version";

  /** The feature that says which releases' nodes may be in the cluster. */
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

  /** The levels that this release supports. A node reports them when it joins. */
  public static List<FeatureRange> supported() {
    return SUPPORTED;
  }

  /** The cluster's level of {@code barnabas.version}. It decides which formats the nodes write. */
  public static short release(ClusterImage image) {
    return image.features().getOrDefault(RELEASE, (short) 0);
  }

  /** The level of {@code barnabas.version} that a cluster has after some metadata records. */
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

  /** The level of this release. */
  public static short newestRelease() {
    return supported(RELEASE).orElseThrow().maxLevel();
  }

  /**
   * Checks that a node of this release can take part in a cluster.
   *
   * @throws org.apache.kafka.common.errors.UnsupportedVersionException with a sentence for the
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
   * The newest level of each feature, for a cluster that has no levels yet. Its first controller
   * decides these metadata records before all others. Empty for any other cluster.
   */
  public static List<MetadataRecord> bootstrapping(ClusterImage image) {
    List<MetadataRecord> records = new ArrayList<>();
    if (image.features().isEmpty()) {
      SUPPORTED.forEach(
          range -> records.add(new MetadataRecord.FeatureLevelSet(range.name(), range.maxLevel())));
    }
    return records;
  }
}
