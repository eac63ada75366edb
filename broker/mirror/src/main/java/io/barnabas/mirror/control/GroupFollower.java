package io.barnabas.mirror.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MirrorStatus.Kind;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.MirrorsImage.MirroredGroup.Offset;
import io.barnabas.mirror.source.SourceMetadata;
import io.barnabas.reports.mirror.MirrorPartition;
import io.barnabas.world.heap.HeapShare;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Copies the committed offsets of the source's groups to this cluster, clamped to the ranges of the
 * local logs. Not thread-safe.
 */
final class GroupFollower {
  private static final int FIND_VERSION = 3;
  private static final long MAX_NAME_BYTES = 16 << 20;

  private final TargetCluster target;
  private final SourceCluster source;
  private final LocalGroups local;
  private final OwnCommits own;
  private final OffsetCheckpoints checkpoints;

  /**
   * The groups that the source listed in the last round. They are remembered because no broker
   * lists a group while its coordinator moves.
   */
  private Set<String> known;

  GroupFollower(
      TargetCluster target,
      SourceCluster source,
      LocalGroups local,
      OwnCommits own,
      OffsetCheckpoints checkpoints) {
    this.own = own;
    this.target = target;
    this.source = source;
    this.local = local;
    this.checkpoints = checkpoints;
    known = checkpoints.groups();
  }

  /**
   * Copies the offsets of as many of the source's groups as possible.
   *
   * @param isFinal whether a transaction's pending offsets of a sealed topic count as a failure
   * @throws IOException if a group may be missing or outdated in this cluster
   */
  void copyGroupOffsets(
      SourceMetadata metadata, LeaderReports leaders, boolean isFinal, Consumer<Note> notes)
      throws IOException {
    if (leaders.partitions().isEmpty()) {
      return;
    }
    Map<String, Integer> listed = listSourceGroups(metadata, notes);
    Set<String> groups = new TreeSet<>(known);
    groups.addAll(listed.keySet());
    own.prune(groups, topic -> target.readOnlyTopic(topic).isPresent());
    OffsetReading reading =
        new OffsetReading(target.node().world().clock().wallTimeMillis(), target.nowNanos());
    Optional<IOException> failure = Optional.empty();
    for (String group : groups) {
      Integer coordinator = listed.get(group);
      var offsets =
          fetchOffsets(group, coordinator == null ? findCoordinator(group) : coordinator, isFinal);
      addToReading(group, offsets, metadata, leaders.image(), reading);
      try {
        copyOffsetsOfGroup(group, offsets, metadata, leaders)
            .ifPresent(why -> notes.accept(new Note(Kind.GROUP, group, why)));
      } catch (IOException e) {
        notes.accept(new Note(Kind.GROUP, group, String.valueOf(e.getMessage())));
        failure = Optional.of(e);
      }
    }
    boolean hasCoordinators = hasCoordinators(metadata);
    if (hasCoordinators) {
      checkpoints.addCheckpoint(reading, metadata);
    }
    if (failure.isPresent()) {
      throw new IOException("The offsets of some groups are not copied yet.", failure.get());
    }
    known = listed.keySet();
    if (!hasCoordinators) {
      throw new IOException("Some groups of the source have no coordinator.");
    }
    checkSealedAreListed(metadata, leaders);
    own.markAllGroupsSeen();
  }

  private static boolean hasCoordinators(SourceMetadata metadata) {
    SourceMetadata.Topic offsets = metadata.topics().get(Topic.GROUP_METADATA_TOPIC_NAME);
    return offsets == null
        || offsets.partitions().stream()
            .allMatch(leader -> metadata.brokers().containsKey(leader.broker()));
  }

  /** Adds a group's offsets in the partitions that are still copied to the round's checkpoint. */
  private void addToReading(
      String group,
      OffsetFetchResponseData response,
      SourceMetadata metadata,
      ClusterImage image,
      OffsetReading reading) {
    if (Errors.forCode(response.errorCode()).exception() instanceof RetriableException) {
      reading.fail();
    }
    List<Offset> offsets = new ArrayList<>();
    for (var topic : response.topics()) {
      Uuid id = image.topicIds().getOrDefault(topic.name(), Uuid.ZERO_UUID);
      Optional<MirrorTopic> copy =
          image
              .mirrors()
              .topic(id)
              .filter(it -> it.mirror().equals(target.mirror().name()))
              .filter(it -> SourceCluster.sourceTopicOf(metadata, it).isPresent());
      for (var each : topic.partitions()) {
        int partition = each.partitionIndex();
        if (partition < 0 || copy.filter(it -> !it.stopped().containsKey(partition)).isEmpty()) {
          continue;
        }
        LocalGroups.Position there = LocalGroups.Position.of(each);
        if (each.errorCode() != 0) {
          reading.fail();
        } else if (there.offset() >= 0) {
          // Most offsets have no metadata, and then share one string.
          String text = there.metadata().isEmpty() ? "" : there.metadata();
          offsets.add(new Offset(id, partition, there.offset(), there.leaderEpoch(), text));
        }
      }
    }
    reading.add(group, offsets);
  }

  /**
   * Throws if the source's metadata lacks a sealed topic. A broker with outdated metadata may omit
   * a topic, whose offsets were then skipped.
   */
  private static void checkSealedAreListed(SourceMetadata metadata, LeaderReports leaders)
      throws IOException {
    for (MirrorPartition here : leaders.partitions().values()) {
      if (here.sealedEndOffset().isPresent()
          && leaders
              .image()
              .mirrors()
              .topic(here.topicId())
              .flatMap(topic -> SourceCluster.sourceTopicOf(metadata, topic))
              .isEmpty()) {
        throw new IOException("The source did not list the topic %s.".formatted(here.topic()));
      }
    }
  }

  /**
   * Lists the source's groups that may have offsets, each with the broker ID of its coordinator.
   * Share groups are left out with a note.
   */
  private Map<String, Integer> listSourceGroups(SourceMetadata metadata, Consumer<Note> notes)
      throws IOException {
    Map<String, Integer> groups = new HashMap<>();
    long bytes = 0;
    for (int broker : metadata.brokers().keySet()) {
      var listed = source.listGroups(broker);
      if (listed.isEmpty()) {
        notes.accept(new Note(Kind.GROUP, "", "Offsets need Describe on the source's groups."));
      }
      for (var group : listed.orElse(List.of())) {
        bytes += HeapShare.bytesOf(group.groupId());
        if (bytes > MAX_NAME_BYTES) {
          throw new IOException("The source has too many groups. Hide some with its ACLs.");
        } else if (group.protocolType().equals("share")) {
          notes.accept(
              new Note(
                  Kind.GROUP,
                  group.groupId(),
                  "A share group's progress is not copied. Set its offsets here."));
        } else {
          groups.put(group.groupId(), broker);
        }
      }
    }
    return groups;
  }

  /**
   * Returns the broker ID of a group's coordinator at the source, or -1 if the source's ACLs now
   * hide the group.
   */
  private int findCoordinator(String group) throws IOException {
    var response =
        source
            .client()
            .callAny(
                FindCoordinatorResponseData.class,
                ApiKeys.FIND_COORDINATOR,
                FIND_VERSION,
                _ -> new FindCoordinatorRequestData().setKey(group));
    return SourceCluster.isGranted(response.errorCode(), "a group's coordinator")
        ? response.nodeId()
        : -1;
  }

  private OffsetFetchResponseData fetchOffsets(String group, int coordinator, boolean isStable)
      throws IOException {
    return coordinator < 0
        ? new OffsetFetchResponseData()
        : source
            .client()
            .call(
                coordinator,
                OffsetFetchResponseData.class,
                ApiKeys.OFFSET_FETCH,
                LocalGroups.FETCH_VERSION,
                _ ->
                    new OffsetFetchRequestData()
                        .setGroupId(group)
                        .setTopics(null)
                        .setRequireStable(isStable));
  }

  /**
   * Commits a group's source offsets in this cluster. Returns the reason if the group is left out.
   */
  private Optional<String> copyOffsetsOfGroup(
      String group, OffsetFetchResponseData offsets, SourceMetadata metadata, LeaderReports leaders)
      throws IOException {
    if (offsets.errorCode() != Errors.GROUP_ID_NOT_FOUND.code()
        && !SourceCluster.isGranted(offsets.errorCode(), "its offsets")) {
      return Optional.of("Its offsets need Describe on the group at the source.");
    }
    Map<TopicPartition, LocalGroups.Wanted> wanted = new LinkedHashMap<>();
    for (var topic : offsets.topics()) {
      for (var each : topic.partitions()) {
        TopicPartition id = new TopicPartition(topic.name(), each.partitionIndex());
        Optional<MirrorPartition> log =
            leaders.reportOf(id).filter(here -> isSameLog(here, metadata, leaders.image()));
        if (log.isPresent() && each.errorCode() == 0 && each.committedOffset() >= 0) {
          wanted.put(
              id,
              new LocalGroups.Wanted(
                  each.committedOffset(), LocalGroups.Position.of(each).clampedTo(log.get())));
        } else if (each.errorCode() != 0
            && log.flatMap(MirrorPartition::sealedEndOffset).isPresent()) {
          throw new IOException(
              "The source did not list its offsets: %s."
                  .formatted(Errors.forCode(each.errorCode())));
        }
      }
    }
    // The group's local offsets are checked even while the leaders of its partitions do not report.
    boolean isOfMirror =
        offsets.topics().stream().anyMatch(it -> target.readOnlyTopic(it.name()).isPresent());
    Predicate<TopicPartition> isRestored =
        leaders
            .partitionsRestoringOffsets()
            .and(id -> isSameLog(leaders.reportOf(id).orElseThrow(), metadata, leaders.image()));
    if (!isOfMirror || local.commit(group, wanted, isRestored)) {
      return Optional.empty();
    }
    // The offsets of sealed partitions get no later chance.
    wanted
        .keySet()
        .removeIf(id -> leaders.reportOf(id).flatMap(MirrorPartition::sealedEndOffset).isEmpty());
    if (!wanted.isEmpty() && !local.commit(group, wanted, isRestored)) {
      throw new IOException(
          "It has other offsets at the source. Stop its members here until the promotion is"
              + " complete.");
    }
    return Optional.of("It has members in this cluster, so its offsets are not copied.");
  }

  /**
   * Returns whether a local partition is still a true copy of the source's. Once it has stopped or
   * the topic was re-created, the source's offsets may mean other records.
   */
  private static boolean isSameLog(
      MirrorPartition here, SourceMetadata metadata, ClusterImage image) {
    return here.copy().flatMap(MirrorPartition.Copy::stop).isEmpty()
        && image
            .mirrors()
            .topic(here.topicId())
            .filter(topic -> !topic.stopped().containsKey(here.partition()))
            .flatMap(topic -> SourceCluster.sourceTopicOf(metadata, topic))
            .isPresent();
  }
}
