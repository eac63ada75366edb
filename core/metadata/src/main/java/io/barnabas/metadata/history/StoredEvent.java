package io.barnabas.metadata.history;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.RecordInput;
import io.barnabas.metadata.RecordOutput;
import io.barnabas.reports.events.EventKind;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;

/**
 * A view of one event in a {@link Timeline}'s bytes. The head has a fixed layout, so that events
 * can be selected and dropped without being decoded.
 *
 * <pre>
 * head: int length, long sequence, int node, byte kind, byte current
 * body: time, cause; for a partition also leader epoch and transition
 * </pre>
 */
public final class StoredEvent {
  static final int HEAD_BYTES = 18;

  private static final int SEQUENCE_AT = 4;
  private static final int NODE_AT = 12;
  private static final int KIND_AT = 16;
  private static final int CURRENT_AT = 17;

  /** The kinds that are stored, by ordinal. The events of groups are not in the metadata. */
  private static final List<EventKind> KINDS =
      Stream.of(EventKind.values()).takeWhile(it -> it != EventKind.GROUP_REBALANCING).toList();

  private final ByteBuffer bytes;
  private final int start;
  private final Optional<TopicIdPartition> partition;

  StoredEvent(ByteBuffer bytes, int start, Optional<TopicIdPartition> partition) {
    this.bytes = bytes;
    this.start = start;
    this.partition = partition;
  }

  @SuppressWarnings("EnumOrdinal") // A test pins the ordinals.
  static byte[] encode(long sequence, ClusterEvent event) {
    RecordOutput out = new RecordOutput();
    out.int64(event.timeMs());
    event.cause().write(out);
    if (event instanceof ClusterEvent.OfPartition each) {
      out.count(each.leaderEpoch());
      each.transition().write(out);
    }
    byte[] body = out.toByteArray();
    return ByteBuffer.allocate(HEAD_BYTES + body.length)
        .putInt(HEAD_BYTES + body.length)
        .putLong(sequence)
        .putInt(event.node())
        .put((byte) event.kind().ordinal())
        .put((byte) (event.kind() == EventKind.ISR_EXPANDED ? 0 : 1))
        .put(body)
        .array();
  }

  /**
   * Returns whether a complete event header starts at this position, with a known kind and a length
   * that fits into the remaining bytes.
   */
  boolean isWellFormed() {
    int left = bytes.limit() - start;
    return left >= HEAD_BYTES
        && length() >= HEAD_BYTES
        && length() <= left
        && Byte.toUnsignedInt(bytes.get(start + KIND_AT)) < KINDS.size();
  }

  int length() {
    return bytes.getInt(start);
  }

  /**
   * Returns the event's sequence number. All events of the cluster are numbered consecutively from
   * 1.
   */
  public long sequence() {
    return bytes.getLong(start + SEQUENCE_AT);
  }

  int node() {
    return bytes.getInt(start + NODE_AT);
  }

  public EventKind kind() {
    return KINDS.get(bytes.get(start + KIND_AT));
  }

  /**
   * Returns whether the event explains a part of the current state, such as the current leader.
   * Such an event is never dropped from the history.
   */
  public boolean isCurrent() {
    return bytes.get(start + CURRENT_AT) != 0;
  }

  /**
   * Marks the event as no longer explaining the current state, so that it may be dropped. This
   * modifies the bytes in place, so no reader may have them yet.
   */
  void supersede() {
    bytes.put(start + CURRENT_AT, (byte) 0);
  }

  /**
   * Decodes the event.
   *
   * @throws io.barnabas.metadata.UnreadableMetadataException if its body is corrupt
   */
  public ClusterEvent event() {
    byte[] body = new byte[length() - HEAD_BYTES];
    bytes.get(start + HEAD_BYTES, body);
    return RecordInput.readAll(body, "An event of the history", this::read);
  }

  private ClusterEvent read(RecordInput in) {
    long timeMs = in.int64();
    Cause cause = Cause.read(in);
    return partition.isEmpty()
        ? new ClusterEvent.OfNode(timeMs, kind(), node(), cause)
        : new ClusterEvent.OfPartition(
            timeMs, kind(), node(), cause, partition.get(), in.count(), Transition.read(in));
  }
}
