package io.barnabas.tiering.backup;

import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ImageCodec;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.cluster.SkippedEpochsAndIds;
import io.barnabas.metadata.settings.SchemasProtection;
import io.barnabas.metadata.topic.PresetTopic;
import io.barnabas.reports.Query;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.tiering.RestoreReport.Outcome;
import io.barnabas.reports.tiering.RestoreReport.Partition;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.state.LogKey;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.tiering.state.SegmentSettings;
import io.barnabas.tiering.state.TieringNode;
import io.barnabas.tiering.upload.TotalRetention;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Brings a cluster back from its namespace: first settings and ACLs, then the schemas, then each
 * topic after its segments, then the groups' offsets. Every step can be repeated, also by another
 * controller.
 */
final class Restore {
  /**
   * The number of leader epochs to skip, because the source may have used more since its last
   * backup.
   */
  private static final int SKIPPED_EPOCHS = 10_000;

  private static final int RECORDS_PER_CHANGE = 50;

  private final TieringNode node;
  private final RestoreTarget target;
  private final SegmentsBackup segments;
  private final MetadataBackup metadata;
  private final String metadataKey;
  private final SchemasRestore schemas;
  private final Deque<TopicImage> topicsLeft;
  private final Map<TopicPartition, Partition> partitions = new LinkedHashMap<>();
  private final Set<String> notes = new LinkedHashSet<>();
  private final List<String> emptyTopics = new ArrayList<>();
  private final Set<String> missing = new LinkedHashSet<>();
  private boolean hasAllSegments = true;
  private boolean hasSchemas;

  private Restore(
      TieringNode node,
      RestoreTarget target,
      SegmentsBackup segments,
      MetadataBackup metadata,
      String metadataKey)
      throws IOException {
    this.node = node;
    this.target = target;
    this.segments = segments;
    this.metadata = metadata;
    this.metadataKey = metadataKey;
    schemas =
        new SchemasRestore(
            node, target, metadata, SchemasBackup.read(segments.backups(), segments.namespace()));
    topicsLeft = new ArrayDeque<>(MetadataBackup.usersTopics(node, metadata.image()));
    topicsLeft.removeIf(topic -> schemas.restores(topic.name()));
  }

  /**
   * Reads the source's backups.
   *
   * @throws InvalidRequestException with a sentence for the operator
   */
  static Restore begin(TieringNode node, Backups backups, RestoreTarget target, String source)
      throws IOException {
    String own = Namespaces.of(node.image()).orElseThrow();

    Optional<String> key =
        Namespaces.isValid(source) && !source.equals(own)
            ? backups.newestKey(source, Backups.METADATA)
            : Optional.empty();
    if (key.isEmpty()) {
      throw new InvalidRequestException("The bucket has no other cluster of this name.");
    }
    MetadataBackup metadata = new MetadataBackup(ImageCodec.decode(backups.read(key.get())));
    Restore restore =
        new Restore(node, target, SegmentsBackup.read(backups, source), metadata, key.get());
    for (TopicImage topic : MetadataBackup.usersTopics(node, node.image())) {
      if (!isRestored(topic, metadata.image(), node.image())
          && !restore.schemas.restores(topic.name())) {
        throw clusterNotEmptyError(topic.name());
      }
    }
    restore.schemas.checkCluster();
    return restore;
  }

  static InvalidRequestException clusterNotEmptyError(String topic) {
    return new InvalidRequestException(
        "A restore needs an empty cluster, and this one has the topic %s.".formatted(topic));
  }

  /**
   * Returns whether an earlier attempt of the restore has created a topic. A mirror's copy also has
   * the source's topic ID, and does not count.
   */
  private static boolean isRestored(TopicImage topic, ClusterImage source, ClusterImage here) {
    return source.topicById(topic.id()).isPresent()
        && !here.mirrors().usedIds().contains(topic.id());
  }

  String source() {
    return segments.namespace();
  }

  Outcome complete() throws IOException {
    restoreSettingsAndRules();
    restoreSchemas();
    while (!topicsLeft.isEmpty()) {
      restore(topicsLeft.getFirst());
      topicsLeft.removeFirst();
    }
    int groups = restoreOffsets();
    int topics =
        (int)
            metadata.image().topics().keySet().stream()
                .filter(node.image().topics()::containsKey)
                .count();
    Ancestry ancestry = ancestry(hasAllSegments && topics == metadata.image().topics().size());
    Outcome outcome = outcome(topics, groups);
    String own = Namespaces.of(node.image()).orElseThrow();
    segments.backups().write(own, Backups.FIRST_OUTCOME, 0, Json.bytesOf(outcome));
    ancestry.store(segments.backups(), own);
    return outcome;
  }

  private Outcome outcome(int topics, int groups) {
    List<Partition> listed = Json.prefixThatFits(partitions.values(), Query.MAX_REPORT_BYTES / 2);
    if (listed.size() < partitions.size()) {
      notes.add("Only %s of %s partitions are listed.".formatted(listed.size(), partitions.size()));
    }
    return new Outcome(
        node.world().randomness().nextLong(),
        source(),
        Optional.empty(),
        topics,
        metadata.image().security().acls().size(),
        groups,
        listed,
        Json.prefixThatFits(emptyTopics, Query.MAX_REPORT_BYTES / 8),
        Json.prefixThatFits(
            Stream.concat(missing.stream(), notes.stream()).toList(), Query.MAX_REPORT_BYTES / 8),
        !missing.isEmpty(),
        false,
        hasSchemas);
  }

  private void restoreSettingsAndRules() throws IOException {
    long ofSource = metadata.image().nextProducerId();
    long nowMs = node.world().clock().wallTimeMillis();
    target.commitMetadata(image ->
        List.of(
            SkippedEpochsAndIds.skipProducerIdsRecord(
                Math.max(image.nextProducerId(), ofSource), nowMs)));
    for (List<MetadataRecord> some :
        metadata.settingsAndRules().stream()
            .gather(Gatherers.windowFixed(RECORDS_PER_CHANGE))
            .toList()) {
      target.commitMetadata(
          image -> some.stream().filter(record -> !isPresentAcl(record, image)).toList());
    }
  }

  private static boolean isPresentAcl(MetadataRecord record, ClusterImage image) {
    return record instanceof MetadataRecord.AclAdded added
        && image.security().hasAcl(added.binding());
  }

  private void restoreSchemas() throws IOException {
    schemas.skipIds();
    if (schemas.backup().isEmpty()) {
      noteLackOfSchemas();
      return;
    }
    SchemasBackup backup = schemas.backup().get();
    PresetTopic preset =
        new PresetTopic(
            SchemasBackup.TOPIC, backup.topicId(), List.of(nextEra(backup.leaderEpoch())));
    Optional<String> refusal = createTopic(preset, backup.replicationFactor(), backup.settings());
    if (refusal.isEmpty()) {
      refusal = schemas.produce();
    }
    hasSchemas = refusal.isEmpty();
    refusal.ifPresent(reason -> missing.add("The schemas are NOT restored: " + reason));
    if (metadata.hasSchemas().isEmpty()) {
      notes.add(
          "The source last ran an earlier release, which did not back up schemas, so the newer"
              + " ones may be missing. Import them with their IDs.");
    }
  }

  private void noteLackOfSchemas() {
    String remedy = "Import them with their IDs, or records that have those IDs cannot be decoded.";
    if (metadata.hasSchemas().orElse(SchemasBackup.topicIn(metadata.image()).isPresent())) {
      missing.add("The schemas are NOT restored: the bucket has no backup of them. " + remedy);
    } else if (metadata.hasSchemas().isEmpty()
        && node.image().brokers().values().stream()
            .anyMatch(broker -> broker.features().contains(SchemasProtection.REGISTRY))) {
      notes.add("The source ran an earlier release, which did not back up schemas. " + remedy);
    }
  }

  private void restore(TopicImage topic) throws IOException {
    List<Integer> epochs = new ArrayList<>();
    for (PartitionImage old : new TreeMap<>(topic.partitions()).values()) {
      int uploaderEpoch = metadata.isTiered(topic) ? restoreSegments(topic, epochs.size()) : 0;
      epochs.add(nextEra(Math.max(old.leaderEpoch(), uploaderEpoch)));
    }
    PartitionImage first = metadata.image().partition(topic.id(), 0).orElseThrow();
    Optional<String> refusal =
        createTopic(
            new PresetTopic(topic.name(), topic.id(), epochs),
            first.replicas().size() - first.removingReplicas().size(),
            metadata.settingsOf(topic, node.live().topicDefaults(node.image())));
    if (refusal.isPresent()) {
      missing.add("The topic %s is NOT restored: %s".formatted(topic.name(), refusal.get()));
      partitions.keySet().removeIf(each -> each.topic().equals(topic.name()));
    } else if (!metadata.isTiered(topic)) {
      emptyTopics.add(topic.name());
    }
  }

  /**
   * Returns a restored partition's first leader epoch, in an era above the source's epochs. In a
   * new era a log forgets the source's producers, whose IDs this cluster's clients may have.
   */
  private static int nextEra(int sourceEpoch) {
    return LeaderEpoch.firstOfNextEra(sourceEpoch + SKIPPED_EPOCHS);
  }

  /**
   * Creates a restored topic, unless an earlier attempt has done so. Returns the reason if the
   * controller refuses it.
   */
  private Optional<String> createTopic(
      PresetTopic topic, int sourceReplicas, Map<String, String> settings) throws IOException {
    int replicas = replicationFactor(sourceReplicas);
    Map<String, String> defaults = node.live().topicDefaults(node.image());
    return target.commitMetadata(image ->
        image.topicById(topic.id()).isPresent()
            ? List.of()
            : topic.create(image, replicas, settings, defaults));
  }

  private int replicationFactor(int wanted) throws IOException {
    Collection<BrokerImage> brokers = node.image().brokers().values();
    if (brokers.stream().noneMatch(BrokerImage::isActive)) {
      throw new IOException("no broker is active");
    }
    if (brokers.size() < wanted) {
      notes.add("Topics have at most %s replicas, one for each broker.".formatted(brokers.size()));
    }
    return Math.min(wanted, brokers.size());
  }

  /**
   * Commits a partition's remote segments from the source to this cluster's list, and notes missing
   * ones. Returns the leader epoch of the last upload, or 0.
   */
  private int restoreSegments(TopicImage topic, int number) throws IOException {
    LogKey key = LogKey.in(metadata.image(), topic.id(), number);
    TopicPartition partition = new TopicPartition(topic.name(), number);
    MissingSegments found = segments.inspect(key);
    SegmentsBackup.Chain chain = found.chain();
    Map<String, String> defaults = node.live().topicDefaults(node.image());
    List<String> gaps =
        found.describeMissing(
            partition,
            TotalRetention.of(metadata.settingsOf(topic, defaults), defaults),
            node.world().clock().wallTimeMillis());
    missing.addAll(gaps);
    hasAllSegments &= gaps.isEmpty();
    if (gaps.isEmpty() && found.isUnknown()) {
      noteEmpty(key, partition);
    }
    long endOffset =
        node.image().topicById(topic.id()).isPresent()
            ? chain.endOffset()
            : target.commit(new LogKey(topic.id(), number, 0), chain).endOffset();
    partitions.put(
        partition,
        new Partition(
            topic.name(),
            number,
            chain.startOffset(),
            endOffset,
            chain.last().map(RemoteSegment::maxTimestampMs).orElse(-1L)));
    return chain.last().map(last -> last.id().leaderEpoch()).orElse(0);
  }

  /**
   * Reports a tiered partition of which the bucket has no trace. That is a loss if the backup of
   * its segment list is missing. An existing list lacks a partition only if that was tiered after
   * the list's backup.
   */
  private void noteEmpty(LogKey key, TopicPartition partition) {
    if (segments.lacksListOf(key, metadata.listCount())) {
      hasAllSegments = false;
      missing.add(
          ("%s is NOT restored: the bucket has neither its segments nor the backup that lists"
                  + " them. It is empty, and new records may reuse its offsets.")
              .formatted(partition));
    } else {
      notes.add(
          ("%s is empty: the bucket has no segment of it, and no backup lists it. That is to be"
                  + " expected only if it was created or tiered just before the last backup.")
              .formatted(partition));
    }
  }

  /**
   * Commits the groups' offsets from the source's backups, and returns the number of restored
   * groups.
   */
  private int restoreOffsets() throws IOException {
    Backups backups = segments.backups();
    Set<String> groups = new HashSet<>();
    Collection<String> keys = backups.newestKeys(source(), Backups.OFFSETS);
    int expected = metadata.offsetsCount().orElse(0);
    if (keys.size() < expected) {
      missing.add(
          ("Offsets of some groups are NOT restored: the bucket has the backups of only %s of the"
               + " %s partitions of __consumer_offsets. Check the groups' offsets before you start"
               + " their consumers.")
              .formatted(keys.size(), expected));
    }
    for (String key : keys) {
      for (OffsetCommitRequestData commit :
          OffsetsBackup.commits(backups.read(key), node.image(), this::endOffset)) {
        Errors error = target.commit(commit);
        if (error == Errors.NONE) {
          groups.add(commit.groupId());
        } else {
          missing.add(
              "Offsets of the group %s are NOT restored: %s."
                  .formatted(
                      commit.groupId(),
                      error == Errors.UNKNOWN_MEMBER_ID ? "it has members" : error));
        }
      }
    }
    return groups.size();
  }

  private long endOffset(TopicPartition partition) {
    return Optional.ofNullable(partitions.get(partition)).map(Partition::endOffset).orElse(0L);
  }

  private Ancestry ancestry(boolean hasAllRecords) throws IOException {
    Ancestry ancestry =
        new Ancestry(
            source(),
            List.of(),
            hasAllRecords ? Optional.of(adoptable()) : Optional.empty(),
            Json.prefixThatFits(missing, Query.MAX_REPORT_BYTES / 16));
    if (SegmentSettings.restoreAdopts(node.image())) {
      if (hasAllRecords && missing.isEmpty()) {
        ancestry = ancestry.withSourceAdopted(segments.backups(), metadataKey);
      } else {
        notes.add("The source's objects are not adopted, because the restore is incomplete.");
      }
    }
    return ancestry;
  }

  private Ancestry.Adopted adoptable() {
    Map<String, Integer> counts = new TreeMap<>();
    Map<String, List<Long>> ends = new TreeMap<>();
    for (TopicImage topic : metadata.image().topics().values()) {
      if (metadata.isTiered(topic)) {
        int count = topic.partitions().size();
        counts.put(topic.id().toString(), count);
        ends.put(
            topic.id().toString(),
            IntStream.range(0, count)
                .mapToObj(number -> endOffset(new TopicPartition(topic.name(), number)))
                .toList());
      }
    }
    return new Ancestry.Adopted(source(), metadataKey, counts, ends);
  }
}
