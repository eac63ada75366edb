package io.barnabas.records.stream;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts the bytes of records in the responses that a follower has not finished yet, in total and
 * for each subscription. Not thread-safe.
 */
public final class StreamWindow {
  /** The most that one partition may have in flight, as a multiple of its limit per response. */
  private static final int RESPONSES_PER_PARTITION = 4;

  private record Sent(long response, StreamedPartition.Id id, int bytes) {}

  private final int windowBytes;
  private final Deque<Sent> unfinished = new ArrayDeque<>();
  private final Map<StreamedPartition.Id, Integer> bytesById = new HashMap<>();
  private int usedBytes;

  StreamWindow(int windowBytes) {
    this.windowBytes = Math.max(0, windowBytes);
  }

  int freeBytes() {
    return windowBytes - usedBytes;
  }

  /** Returns the most bytes in flight for a partition with this limit per response. */
  int partBytes(int partitionMaxBytes) {
    return partBytes(windowBytes, partitionMaxBytes);
  }

  /** Returns the most bytes in flight for a partition in a window of this size. */
  public static int partBytes(int windowBytes, int partitionMaxBytes) {
    return (int) Math.min(windowBytes / 2, (long) RESPONSES_PER_PARTITION * partitionMaxBytes);
  }

  int freeBytesInPart(StreamedPartition.Id id, int partitionMaxBytes) {
    return partBytes(partitionMaxBytes) - bytesById.getOrDefault(id, 0);
  }

  /** Counts an entry of a response. Responses are numbered from 0. */
  void add(long response, StreamedPartition.Id id, int bytes) {
    if (bytes > 0) {
      unfinished.add(new Sent(response, id, bytes));
      bytesById.merge(id, bytes, Integer::sum);
      usedBytes += bytes;
    }
  }

  /** Frees the bytes of the first responses of the stream. Returns whether there were any. */
  boolean release(long finishedResponses) {
    int before = usedBytes;
    while (!unfinished.isEmpty() && unfinished.getFirst().response() < finishedResponses) {
      Sent sent = unfinished.removeFirst();
      bytesById.computeIfPresent(
          sent.id(), (_, sum) -> sum == sent.bytes() ? null : sum - sent.bytes());
      usedBytes -= sent.bytes();
    }
    return usedBytes < before;
  }
}
