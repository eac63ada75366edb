package io.barnabas.server.membership;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toMap;

import io.barnabas.control.membership.RestoreMark;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.StrayFolders;
import io.barnabas.log.directory.SeenMetadata;
import io.barnabas.log.directory.StoredPartition;
import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.cluster.RecoveredTopic;
import io.barnabas.metadata.cluster.SkippedEpochsAndIds;
import io.barnabas.settings.NodeSettings;
import io.barnabas.tiering.s3.StoreSettings;
import io.barnabas.world.Disk;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects at startup that a standalone node's metadata is older than its logs, and computes the
 * records that repair it. The evidence is a restore marker or the {@link MetadataNotes}; if a note
 * is missing, it is the leader epochs in the logs. Each instance is used once.
 */
public final class OlderMetadata {
  private static final Logger LOG = LoggerFactory.getLogger(OlderMetadata.class);

  private final World world;
  private final NodeSettings settings;
  private final LogDirectories directories;
  private final ClusterImage image;
  private final Path quorum;
  private final List<SeenMetadata> notes;

  /**
   * The partitions on disk, each with the last leader epoch in its log. Empty until the logs are
   * read.
   */
  private final Map<TopicIdPartition, Integer> logs = new LinkedHashMap<>();

  /**
   * The partitions on disk that may be newer than the metadata. Those in a directory that is older
   * than the metadata are excluded, because an unknown topic there was deleted.
   */
  private final Set<TopicIdPartition> recoverable = new LinkedHashSet<>();

  public OlderMetadata(
      World world, NodeSettings settings, LogDirectories directories, ClusterImage replayed) {
    this.world = world;
    this.settings = settings;
    this.directories = directories;
    image = replayed;
    quorum = settings.metadataLogDir().resolve("quorum");
    notes = directories.all().stream().flatMap(each -> each.seenMetadata().stream()).toList();
  }

  private static List<Path> directoriesWithRestoreMarker(
      Disk disk, NodeSettings settings, LogDirectories directories) throws IOException {
    List<Path> paths = new ArrayList<>(List.of(settings.metadataLogDir()));
    directories.all().forEach(each -> paths.add(each.path()));
    List<Path> marked = new ArrayList<>();
    for (Path path : paths) {
      if (RestoreMark.METADATA.isIn(disk, path)) {
        marked.add(path);
      }
    }
    return marked;
  }

  /**
   * Deletes the restore markers from the node's directories. Must be called only after the {@link
   * #repairs} are committed.
   */
  public static void removeMarks(Disk disk, NodeSettings settings, LogDirectories directories)
      throws IOException {
    for (Path path : directoriesWithRestoreMarker(disk, settings, directories)) {
      RestoreMark.METADATA.remove(disk, path);
    }
  }

  /**
   * Returns the metadata records that skip ahead in leader epochs and producer IDs, and that add
   * the partitions found only on disk. Empty if the metadata is current.
   *
   * @throws IOException if the node must not start; the message is for the operator
   */
  public List<MetadataRecord> repairs() throws IOException {
    boolean isMarked = !directoriesWithRestoreMarker(world.disk(), settings, directories).isEmpty();
    boolean isNoted = notes.stream().anyMatch(each -> each.version() > image.version());
    if (!isMarked && !isNoted && notes.size() == directories.all().size()) {
      return List.of();
    }
    readLogs();
    if (image.version() == 0 && !logs.isEmpty()) {
      throw new IOException(
          ("%s has no entries, but this node has partitions. Put it back as it was last, or from a"
                  + " backup. If it is lost, see 'barnabas strays --help'")
              .formatted(quorum));
    }
    if (!isMarked && !isNoted && logs.keySet().stream().noneMatch(this::hasLogEpochAboveMetadata)) {
      return List.of();
    }
    List<RecoveredTopic> newer = newerTopics();
    refuseIfUnsafe(isMarked, newer);
    LOG.warn(
        "The metadata in {} is an older copy, or has lost entries after entry {}. Leader epochs and"
            + " producer IDs are skipped. Later changes of settings, ACLs and credentials are lost:"
            + " check them, above all the topics' retention",
        quorum,
        image.version());
    return records(newer);
  }

  private void readLogs() throws IOException {
    for (LogDirectory directory : directories.all()) {
      StrayFolders folders = new StrayFolders(world.disk(), directory.path());
      boolean isOlder =
          directory.seenMetadata().filter(note -> note.version() < image.version()).isPresent();
      for (StoredPartition stored : directory.storedPartitions()) {
        TopicIdPartition id =
            image
                .topicByName(stored.id().topic())
                .filter(topic -> stored.topicIdDiffersInOneCharacter(topic.id()))
                .map(topic -> new TopicIdPartition(topic.id(), stored.id().topicPartition()))
                .orElse(stored.id());
        logs.merge(id, folders.lastLeaderEpoch(stored), Math::max);
        if (!isOlder) {
          recoverable.add(id);
        }
      }
    }
  }

  private boolean hasLogEpochAboveMetadata(TopicIdPartition id) {
    return image
        .partition(id.topicId(), id.partition())
        .filter(state -> state.leaderEpoch() < logs.getOrDefault(id, -1))
        .isPresent();
  }

  private void refuseIfUnsafe(boolean isMarked, List<RecoveredTopic> newer) throws IOException {
    if (!newer.isEmpty() && !directories.missingPaths().isEmpty()) {
      throw new IOException(
          ("%s lacks the newest topics, and some of their partitions may be in %s, which cannot be"
                  + " used. Repair that directory, or remove it from log.dirs")
              .formatted(quorum, directories.missingPaths().getFirst()));
    }
    if (!isMarked && settings.get(StoreSettings.ENABLED)) {
      throw new IOException(
          ("%s is an older copy, or has lost entries. With it, the remote segments of topics that"
               + " were tiered since would stay in the bucket, but could not be read. Put it back"
               + " as it was last, or run 'barnabas restore --from-bucket' on a new node. To go on"
               + " with this copy, run 'barnabas restore %s'")
              .formatted(quorum, settings.metadataLogDir()));
    }
  }

  /**
   * Returns the highest leader epoch that a partition may have used, judging by the metadata, its
   * log and the notes.
   */
  private int usedEpoch(TopicIdPartition id, int inImage) {
    int known = Math.max(inImage, logs.getOrDefault(id, -1));
    int noted = notes.stream().mapToInt(SeenMetadata::leaderEpoch).max().orElse(0);
    return Math.max(known, LeaderEpoch.firstOfEra(known) + noted);
  }

  /**
   * Returns the topics that have partitions on disk which the metadata lacks. If folders with one
   * topic name have different topic IDs, they are left out and become strays.
   */
  private List<RecoveredTopic> newerTopics() {
    return recoverable.stream()
        .collect(groupingBy(TopicIdPartition::topic, TreeMap::new, toList()))
        .values()
        .stream()
        .filter(all -> all.stream().map(TopicIdPartition::topicId).distinct().count() == 1)
        .filter(all -> all.stream().anyMatch(this::isMissingFromMetadata))
        .filter(all -> mayTakeName(all.getFirst()))
        .map(all ->
            new RecoveredTopic(
                all.getFirst().topic(),
                all.getFirst().topicId(),
                all.stream().collect(toMap(TopicIdPartition::partition, id -> usedEpoch(id, -1)))))
        .toList();
  }

  /**
   * Returns whether a topic found on disk may be recovered under its name. If the metadata has
   * another topic of that name, that one counts as deleted only if every data directory is newer
   * than the metadata.
   */
  private boolean mayTakeName(TopicIdPartition id) {
    return image.topicByName(id.topic()).filter(other -> !other.id().equals(id.topicId())).isEmpty()
        || notes.stream().filter(note -> note.version() > image.version()).count()
            == directories.all().size();
  }

  private boolean isMissingFromMetadata(TopicIdPartition id) {
    return image.partition(id.topicId(), id.partition()).isEmpty()
        && image
            .topicById(id.topicId())
            .map(TopicImage::name)
            .orElse(id.topic())
            .equals(id.topic());
  }

  private List<MetadataRecord> records(List<RecoveredTopic> newer) {
    List<MetadataRecord> records =
        new ArrayList<>(
            SkippedEpochsAndIds.skipRecords(
                image,
                world.clock().wallTimeMillis(),
                Cause.of(Cause.Type.OLD_FILES, settings.nodeId()),
                this::usedEpoch));
    for (RecoveredTopic topic : newer) {
      // An older topic of this name has no folders left, so it was deleted and created again.
      image
          .topicByName(topic.name())
          .filter(former -> !former.id().equals(topic.id()))
          .ifPresent(former -> records.add(new MetadataRecord.TopicDeleted(former.id())));
      records.addAll(topic.records(image, settings.nodeId()));
      LOG.warn(
          image.topicById(topic.id()).isPresent()
              ? "The topic {} gets its newer partitions back"
              : "The topic {} is recovered from its partitions. Its settings are lost, so it keeps"
                  + " all records until you set them again",
          topic.name());
    }
    return records;
  }
}
