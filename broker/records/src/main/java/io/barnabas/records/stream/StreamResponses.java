package io.barnabas.records.stream;

import io.barnabas.net.StoredRecords;
import io.barnabas.replica.FollowerSubscription;
import io.barnabas.replica.TrafficCounters;
import io.barnabas.reports.tags.TaggedField;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/**
 * Reads the changed partitions of one stream into its responses, within the window. A partition
 * whose records do not fit keeps its place in line. Only the stream's thread uses it.
 */
public final class StreamResponses {
  /** The most entries in one response. It bounds the bytes that the window does not count. */
  public static final int MAX_ENTRIES = 1_000;

  private final StreamWindow window;
  private final TrafficCounters traffic;
  private final BiConsumer<StreamedPartition, ApiException> onFailure;

  /** The subscriptions that have ended, of which the follower has not been told. */
  private final SequencedSet<StreamedPartition.Id> ended = new LinkedHashSet<>();

  /** The partitions to read, in the order of their turns. */
  private final SequencedSet<StreamedPartition> due = new LinkedHashSet<>();

  /** The partitions whose records wait for space in the window, in the order of their turns. */
  private final SequencedSet<StreamedPartition> blocked = new LinkedHashSet<>();

  /** Whether a batch waits for the whole window, so that smaller ones must not overtake it. */
  private boolean isWindowFull;

  private FetchResponseData next = newResponse();
  private int entries;
  private long sentResponses;

  /**
   * Creates the state of a stream that has sent nothing.
   *
   * @param onFailure must close a partition that cannot be read
   */
  StreamResponses(
      int windowBytes,
      TrafficCounters traffic,
      BiConsumer<StreamedPartition, ApiException> onFailure) {
    window = new StreamWindow(windowBytes);
    this.traffic = traffic;
    this.onFailure = onFailure;
  }

  private static FetchResponseData newResponse() {
    FetchResponseData response = new FetchResponseData();
    TaggedField.STREAM.mark(response);
    return response;
  }

  /** Whether there is more to send without a further change of a partition or of the window. */
  boolean hasMore() {
    return !due.isEmpty() || !ended.isEmpty();
  }

  boolean isWaitingForWindow() {
    return !blocked.isEmpty();
  }

  /**
   * Fills the next response. Returns whether it has entries.
   *
   * @param refused the subscriptions that could not begin
   */
  boolean fill(
      Set<StreamedPartition> changed, List<StreamedPartition.Id> refused, long finishedResponses) {
    if (window.release(finishedResponses)) {
      blocked.reversed().forEach(due::addFirst);
      blocked.clear();
      isWindowFull = false;
    }
    due.addAll(changed);
    ended.addAll(refused);
    // A partition that has more records goes to the end of the line, for the next response.
    for (int turns = due.size(); turns > 0 && entries + ended.size() < MAX_ENTRIES; turns--) {
      StreamedPartition partition = due.removeFirst();
      try {
        addEntryOrBlock(partition);
      } catch (ApiException e) {
        blocked.remove(partition);
        ended.add(partition.id());
        onFailure.accept(partition, e);
      }
    }
    while (!ended.isEmpty() && entries < MAX_ENTRIES) {
      StreamedPartition.Id id = ended.removeFirst();
      add(id, id.lastEntry());
    }
    return entries > 0;
  }

  private void addEntryOrBlock(StreamedPartition partition) {
    if ((isWindowFull || blocked.contains(partition)) && partition.hasRecordsToSend()) {
      blocked.add(partition);
      return;
    }
    int freeInPart = window.freeBytesInPart(partition.id(), partition.maxBytes());
    int free = Math.min(freeInPart, window.freeBytes());
    FollowerSubscription.Batches batches = partition.read(free);
    int bytes = batches.read().records().sizeBytes();
    if (bytes > free) {
      batches.read().close();
      if (bytes > window.partBytes(partition.maxBytes())) {
        throw new RecordTooLargeException("A batch exceeds the partition's part of the window");
      }
      blocked.add(partition);
      isWindowFull |= bytes <= freeInPart;
      return;
    }
    if (bytes == 0 && batches.previousEnd() < batches.read().readableEnd()) {
      batches.read().close();
      throw new OffsetOutOfRangeException("The log has no batch after the sent end");
    }
    window.add(sentResponses, partition.id(), bytes);
    partition.toEntry(batches, traffic).ifPresent(entry -> add(partition.id(), entry));
    if (partition.hasRecordsToSend()) {
      due.add(partition);
    }
  }

  private void add(StreamedPartition.Id id, PartitionData entry) {
    List<FetchableTopicResponse> topics = next.responses();
    if (topics.isEmpty() || !topics.getLast().topicId().equals(id.topicId())) {
      topics.add(
          new FetchableTopicResponse().setTopicId(id.topicId()).setPartitions(new ArrayList<>()));
    }
    topics.getLast().partitions().add(entry);
    entries++;
  }

  /** Returns the filled response, which the caller must send, and begins the next one. */
  FetchResponseData take() {
    FetchResponseData taken = next;
    next = newResponse();
    entries = 0;
    sentResponses++;
    return taken;
  }

  /** Releases the files of a response that was filled but will not be sent. */
  void discard() {
    for (FetchableTopicResponse topic : take().responses()) {
      for (PartitionData entry : topic.partitions()) {
        if (entry.records() instanceof StoredRecords records) {
          records.close();
        }
      }
    }
  }
}
