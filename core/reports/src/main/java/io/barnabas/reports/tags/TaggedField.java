package io.barnabas.reports.tags;

import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Every tagged field that Barnabas adds to Kafka's messages. The numbers are far above those that
 * Kafka may assign. A reader that does not know a tag skips it, so a released tag keeps its number
 * and its bytes.
 */
public enum TaggedField {
  OPERATION_NAME("DescribeClusterRequest", 10_000, "the name of an operation"),
  OPERATION_REQUEST("DescribeClusterRequest", 10_001, "its request, as JSON"),
  OPERATION_RESPONSE("DescribeClusterResponse", 10_000, "its response, as JSON"),
  BALANCER_REQUEST("AlterPartitionReassignmentsRequest", 10_000, "a command for the balancer"),
  MIRROR_REQUEST("AlterPartitionReassignmentsRequest", 10_001, "a command for a mirror"),
  KEEPS_UNRESOLVED(
      "AlterPartitionReassignmentsRequest",
      10_002,
      "a forced promotion must not abort transactions whose markers were missed"),
  UPGRADE_PROGRESS("DescribeQuorumResponse", 10_000, "the progress of an upgrade"),
  CONTROLLERS("DescribeQuorumResponse", 10_020, "the nodes with the controller role"),
  NAMED_VOTERS("DescribeQuorumResponse", 10_021, "the configured voters"),
  BOOTSTRAP_SERVERS("DescribeQuorumResponse", 10_022, "the number of bootstrap servers"),
  CONTROLLER_TASKS("DescribeQuorumResponse", 10_030, "the controller's tasks, if one fails"),
  CONFLICTING_NODES("DescribeQuorumResponse", 10_040, "nodes with metadata that the quorum lacks"),
  NODE_USER("DescribeUserScramCredentialsResponse", 10_030, "nodes authenticate as this user"),
  SUPER_USER("DescribeUserScramCredentialsResponse", 10_031, "this user is a super user"),
  CALLING_USER("DescribeUserScramCredentialsResponse", 10_032, "this user sent the request"),
  BUILT_PRINCIPAL("EnvelopeRequest", 10_000, "the principal, as a principal builder serialized it"),
  IMAGE_VERSION("EnvelopeResponse", 10_000, "the version of the controller's metadata image"),
  USED_EPOCH("BrokerRegistrationRequest", 10_000, "the broker epoch of the files' last use"),
  UNFLUSHED_TOPICS("BrokerRegistrationRequest", 10_001, "topics that may have lost records"),
  BEGUN_REGISTRATIONS("BrokerRegistrationRequest", 10_002, "incarnations since that use"),
  STALE_DIRECTORIES("BrokerRegistrationRequest", 10_003, "directories with an older last use"),
  FULL_DIRECTORIES("BrokerHeartbeatRequest", 10_004, "directories without free space"),
  RESTORED(
      "BrokerRegistrationRequest, BrokerHeartbeatRequest",
      10_005,
      "the files were restored from a backup, and no newer ones exist"),
  BEGUN_EPOCHS("BrokerRegistrationRequest", 10_006, "epochs that directories failed to record"),
  ISR_CAUSES("AlterPartitionRequest", 10_000, "why followers leave a partition's ISR"),
  REPLICA_VERSION(
      "AssignReplicasToDirsRequest",
      10_000,
      "the generation of the replica that a report is about"),
  HIGH_WATERMARK(
      "ListOffsetsResponse", 10_000, "a replica's high watermark, beside its log end offset"),
  UNSERVED_LOG("ListOffsetsResponse", 10_001, "what can be read of a log that is not served"),
  LOG_START_OFFSET(
      "ListOffsetsResponse", 10_002, "a replica's log start offset, beside its log end offset"),
  COMPACTED_END("FetchRequest, FetchResponse", 10_000, "how far replicas have compacted"),
  STREAM("FetchRequest, FetchResponse", 10_010, "the message belongs to a replication stream"),
  OPENS_STREAM("FetchRequest", 10_011, "this is the stream's first request"),
  FINISHED_RESPONSES("FetchRequest", 10_012, "how many responses the follower has finished"),
  SPACING("FetchRequest", 10_013, "the nanoseconds between responses while few requests wait"),
  SUBSCRIPTION_ID("FetchRequest, FetchResponse", 10_014, "the subscription of a partition's entry"),
  SUBSCRIBES("FetchRequest", 10_015, "a subscription begins at this position"),
  PREVIOUS_END("FetchResponse", 10_016, "the sent end before a partition's entry"),
  ENDS_SUBSCRIPTION("FetchResponse", 10_017, "the leader has ended the subscription"),
  STREAMED_TO_OTHERS(
      "FetchResponse", 10_018, "some of these partitions are streamed to another follower"),
  RANGE_NOT_BEFORE(
      "WriteShareGroupStateRequest, ReadShareGroupStateResponse",
      10_000,
      "the end of a state batch's back-off; also stored"),
  RANGE_CAUSE(
      "WriteShareGroupStateRequest, ReadShareGroupStateResponse",
      10_001,
      "why a state batch becomes dead letters; also stored"),
  DELIVERY_LIMIT("WriteShareGroupStateResponse", 10_000, "how many records a leader may deliver"),
  STATE_EPOCH("DeleteShareGroupStateRequest", 10_000, "the highest state epoch to delete"),
  TOPOLOGY_DESCRIPTION(
      "StreamsGroupHeartbeatRequest", 10_000, "a topology's description; only stored, never sent");

  private final String messages;
  private final int number;
  private final String meaning;

  TaggedField(String messages, int number, String meaning) {
    this.messages = messages;
    this.number = number;
    this.meaning = meaning;
  }

  /**
   * Returns the comma-separated names of the Kafka messages that carry this field, at their top
   * level or in an entry.
   */
  public String messages() {
    return messages;
  }

  public int number() {
    return number;
  }

  public String meaning() {
    return meaning;
  }

  /** Returns whether a message has any tagged field that Kafka's library does not know. */
  public static boolean anyIn(Message message) {
    return !message.unknownTaggedFields().isEmpty();
  }

  /**
   * Adds this tagged field to a message, and keeps the message's fields sorted by tag as the
   * protocol requires.
   */
  public void put(Message message, byte[] bytes) {
    message.unknownTaggedFields().add(new RawTaggedField(number, bytes));
    message.unknownTaggedFields().sort(Comparator.comparingInt(RawTaggedField::tag));
  }

  /** Adds this tagged field to a message without content, as a flag. */
  public void mark(Message message) {
    put(message, new byte[0]);
  }

  public void putInt(Message message, int value) {
    put(message, ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
  }

  public void putLong(Message message, long value) {
    put(message, ByteBuffer.allocate(Long.BYTES).putLong(value).array());
  }

  public void putInts(Message message, List<Integer> values) {
    ByteBuffer bytes = ByteBuffer.allocate(values.size() * Integer.BYTES);
    values.forEach(bytes::putInt);
    put(message, bytes.array());
  }

  /**
   * Reads this tagged field from a message as a list of ints. The list is empty if the field is
   * missing.
   */
  public List<Integer> findInts(Message message) {
    IntBuffer values = ByteBuffer.wrap(find(message).orElse(new byte[0])).asIntBuffer();
    return IntStream.range(0, values.limit()).mapToObj(values::get).toList();
  }

  public Optional<byte[]> find(Message message) {
    for (RawTaggedField field : message.unknownTaggedFields()) {
      if (field.tag() == number) {
        return Optional.of(field.data());
      }
    }
    return Optional.empty();
  }

  public boolean isIn(Message message) {
    return find(message).isPresent();
  }

  /**
   * Reads this tagged field from a message as an int; empty if the field is missing or has another
   * size.
   */
  public OptionalInt findInt(Message message) {
    byte[] bytes = find(message).orElse(null);
    return bytes != null && bytes.length == Integer.BYTES
        ? OptionalInt.of(ByteBuffer.wrap(bytes).getInt())
        : OptionalInt.empty();
  }

  /**
   * Reads this tagged field from a message as a long; empty if the field is missing or has another
   * size.
   */
  public OptionalLong findLong(Message message) {
    byte[] bytes = find(message).orElse(null);
    return bytes != null && bytes.length == Long.BYTES
        ? OptionalLong.of(ByteBuffer.wrap(bytes).getLong())
        : OptionalLong.empty();
  }
}
