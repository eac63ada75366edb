package io.barnabas.clusters.simulation;

import static java.util.Objects.requireNonNull;

import io.barnabas.clusters.simulation.History.Part;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/** How a cluster must be once all faults have ended. */
public final class HealedClusterChecks {
  private static final int LAST_OFFSET_DELTA = 23;

  private final ClusterRun run;
  private final Runnable restoreTopics;

  /** With what makes topics again that are gone and are to be there. */
  public HealedClusterChecks(ClusterRun run, Runnable restoreTopics) {
    this.run = run;
    this.restoreTopics = restoreTopics;
  }

  /**
   * Whether all nodes know the same, all brokers take part, and all partitions are led and in sync.
   */
  public boolean isWhole() {
    restoreTopics.run();
    ClusterImage newest = run.nodes().newest();
    return run.nodes().running().size() == run.nodes().ids().size()
        && run.topics().stream().allMatch(topic -> newest.topicByName(topic).isPresent())
        && run.nodes().ids().stream()
            .allMatch(id -> newest.broker(id).filter(BrokerImage::isActive).isPresent())
        && newest.topics().values().stream()
            .flatMap(topic -> topic.partitions().values().stream())
            .allMatch(HealedClusterChecks::isWhole);
  }

  private static boolean isWhole(PartitionImage partition) {
    return partition.leader() >= 0
        && !partition.isReassigning()
        && partition.isr().size() == partition.replicas().size();
  }

  /** Whether all replicas of each partition have the same bytes, and all nodes the same image. */
  public boolean isSettled() {
    ClusterImage newest = run.nodes().newest();
    return isWhole()
        && run.nodes().ids().stream()
            .allMatch(id -> run.nodes().image(id).filter(newest::equals).isPresent())
        && newest.topics().values().stream().allMatch(this::isTheSame);
  }

  private boolean isTheSame(TopicImage topic) {
    return topic.partitions().keySet().stream().allMatch(number -> isTheSame(topic, number));
  }

  private boolean isTheSame(TopicImage topic, int number) {
    return run.isCompacted(topic.name())
        ? endsAlike(topic, number)
        : bytes(topic, number).isPresent();
  }

  /** Replicas compact in their own time, so only their ends and last values can be compared. */
  private boolean endsAlike(TopicImage topic, int number) {
    List<Integer> replicas = requireNonNull(topic.partitions().get(number)).replicas();
    List<Stored> all = replicas.stream().flatMap(id -> stored(id, topic, number).stream()).toList();
    long start = all.stream().mapToLong(Stored::start).max().orElse(0);
    return all.size() == replicas.size()
        && all.stream().map(Stored::end).distinct().count() == 1
        && (topic.name().startsWith("__")
            || all.stream().map(it -> it.lastOffsets(start)).distinct().count() == 1);
  }

  /** What all replicas of a partition have from where all have it; empty as long as they differ. */
  public Optional<ByteBuffer> bytes(TopicImage topic, int number) {
    PartitionImage partition = topic.partitions().get(number);
    if (partition == null) {
      return Optional.empty();
    }
    List<Stored> all = new ArrayList<>();
    for (int replica : partition.replicas()) {
      stored(replica, topic, number).ifPresent(all::add);
    }
    long start = all.stream().mapToLong(Stored::start).max().orElse(0);
    // A replica that lost records may have lost the note of its start, too.
    long deleted =
        run.mayLack(topic.name()) ? 0 : run.history().deletedTo(new Part(topic.id(), number));
    ByteBuffer expected = all.isEmpty() ? ByteBuffer.allocate(0) : all.getFirst().from(start);
    return all.size() == partition.replicas().size()
            && all.stream().allMatch(each -> each.start() >= deleted)
            && all.stream().allMatch(each -> each.from(start).equals(expected))
        ? Optional.of(expected)
        : Optional.empty();
  }

  /**
   * A replica's log. Where records were deleted and nobody was told so, each may begin elsewhere.
   *
   * @param start the first offset that it may have
   */
  private record Stored(long start, ByteBuffer batches) {
    /** The offset after the last batch. */
    long end() {
      long end = start;
      for (RecordBatch batch : MemoryRecords.readableRecords(batches.duplicate()).batches()) {
        end = batch.nextOffset();
      }
      return end;
    }

    /**
     * Of each key that has a value, from an offset on. A tombstone expires on each replica in its
     * own time. Readers compare the records of transactions.
     */
    Map<ByteBuffer, Long> lastOffsets(long from) {
      Map<ByteBuffer, Long> last = new HashMap<>();
      for (RecordBatch batch : MemoryRecords.readableRecords(batches.duplicate()).batches()) {
        for (Record record : batch) {
          if (!batch.isTransactional() && record.offset() >= from) {
            last.compute(record.key(), (_, _) -> record.hasValue() ? record.offset() : null);
          }
        }
      }
      return last;
    }

    @Override
    public String toString() {
      try {
        return "%s bytes from %s to %s".formatted(batches.limit(), start, end());
      } catch (CorruptRecordException e) {
        return "%s corrupt bytes from %s: %s".formatted(batches.limit(), start, e.getMessage());
      }
    }

    /** The batches from an offset on, that one's batch included. */
    ByteBuffer from(long offset) {
      int at = 0;
      while (at < batches.limit()
          && batches.getLong(at) + batches.getInt(at + LAST_OFFSET_DELTA) < offset) {
        at += batches.getInt(at + Records.SIZE_OFFSET) + Records.LOG_OVERHEAD;
      }
      return batches.slice(at, batches.limit() - at);
    }
  }

  private Optional<Stored> stored(int node, TopicImage topic, int number) {
    ReplicaFiles files =
        ReplicaFiles.of(run.nodes(), node, new TopicPartition(topic.name(), number));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      List<Path> segments = files.segments();
      for (Path segment : segments) {
        bytes.write(files.disk().content(segment));
      }
      if (segments.isEmpty()) {
        return Optional.empty();
      }
      long noted = files.checkpointed("log-start-offset-checkpoint");
      long start = Math.max(ReplicaFiles.baseOffset(segments.getFirst()), noted);
      return Optional.of(new Stored(start, ByteBuffer.wrap(bytes.toByteArray())));
    } catch (IOException e) {
      // It is not there yet.
      return Optional.empty();
    }
  }

  /** The partitions that are not whole, or whose replicas differ. */
  private List<String> unsettled(TopicImage topic) {
    List<String> found = new ArrayList<>();
    topic
        .partitions()
        .forEach((number, partition) -> {
          if (!isWhole(partition) || !isTheSame(topic, number)) {
            var logs = partition.replicas().stream().map(id -> stored(id, topic, number));
            found.add("%s-%s %s has %s".formatted(topic.name(), number, partition, logs.toList()));
          }
        });
    return found;
  }

  @Override
  public String toString() {
    ClusterImage image = run.nodes().newest();
    return image.topics().values().stream().flatMap(topic -> unsettled(topic).stream()).toList()
        + "; active brokers "
        + image.brokers().values().stream()
            .filter(BrokerImage::isActive)
            .map(BrokerImage::id)
            .toList()
        + "; images "
        + run.nodes().ids().stream()
            .map(id -> id + "@" + run.nodes().image(id).map(ClusterImage::version))
            .toList();
  }
}
