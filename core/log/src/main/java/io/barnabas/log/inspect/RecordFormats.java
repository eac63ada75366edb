package io.barnabas.log.inspect;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Scanner;

/**
 * The schemas of the records in which Kafka stores groups, offsets and transactions.
 *
 * <p>A record's key begins with a number that identifies its kind, and its value begins with a
 * version. In the text {@code ALL}, each kind has its topic, that number, its name and the key's
 * fields, followed by each value version with its fields. {@code [} begins the fields of a list's
 * elements, {@code (} those of a nullable struct, and a brace the tagged fields, each with its tag.
 * The fields after {@code compact} use the encoding of Kafka's flexible versions.
 */
final class RecordFormats {
  private static final String ALL =
      """
      kind __consumer_offsets 0 OffsetCommit group:string topic:string partition:int32
        0 offset:int64 metadata:string committed:time
      kind __consumer_offsets 1 OffsetCommit group:string topic:string partition:int32
        0 offset:int64 metadata:string committed:time
        1 offset:int64 metadata:string committed:time expires:time
        2 offset:int64 metadata:string committed:time
        3 offset:int64 leaderEpoch:int32 metadata:string committed:time
        4 compact offset:int64 leaderEpoch:int32 metadata:string committed:time { 0 topicId:uuid }
      kind __consumer_offsets 2 GroupMetadata group:string
        0 protocolType:string generation:int32 protocol:string leader:string members:[ id:string
          clientId:string clientHost:string sessionTimeoutMs:int32
          subscription:bytes assignment:assignment ]
        1 protocolType:string generation:int32 protocol:string leader:string members:[ id:string
          clientId:string clientHost:string rebalanceTimeoutMs:int32 sessionTimeoutMs:int32
          subscription:bytes assignment:assignment ]
        2 protocolType:string generation:int32 protocol:string leader:string since:time
          members:[ id:string clientId:string clientHost:string rebalanceTimeoutMs:int32
          sessionTimeoutMs:int32 subscription:bytes assignment:assignment ]
        3 protocolType:string generation:int32 protocol:string leader:string since:time
          members:[ id:string instanceId:string clientId:string clientHost:string
          rebalanceTimeoutMs:int32 sessionTimeoutMs:int32
          subscription:bytes assignment:assignment ]
        4 compact protocolType:string generation:int32 protocol:string leader:string since:time
          members:[ id:string instanceId:string clientId:string clientHost:string
          rebalanceTimeoutMs:int32 sessionTimeoutMs:int32
          subscription:bytes assignment:assignment ]
      kind __consumer_offsets 3 ConsumerGroupMetadata group:string
        0 compact epoch:int32 { 0 metadataHash:int64 }
      kind __consumer_offsets 4 ConsumerGroupPartitionMetadata group:string
        0 compact topics:[ topicId:uuid topic:string partitions:int32
          partitionMetadata:[ partition:int32 racks:[ string ] ] ]
      kind __consumer_offsets 5 ConsumerGroupMemberMetadata group:string member:string
        0 compact instanceId:string rackId:string clientId:string clientHost:string
          topics:[ string ] topicRegex:string rebalanceTimeoutMs:int32 assignor:string
          { 0 classic:( sessionTimeoutMs:int32 protocols:[ name:string metadata:bytes ] ) }
      kind __consumer_offsets 6 ConsumerGroupTargetAssignmentMetadata group:string
        0 compact epoch:int32 { 0 assigned:time }
      kind __consumer_offsets 7 ConsumerGroupTargetAssignmentMember group:string member:string
        0 compact partitions:[ topicId:uuid partitions:[ int32 ] ]
      kind __consumer_offsets 8 ConsumerGroupCurrentMemberAssignment group:string member:string
        0 compact epoch:int32 previousEpoch:int32 state:int8
          assigned:[ topicId:uuid partitions:[ int32 ] { 0 epochs:[ int32 ] } ]
          revoking:[ topicId:uuid partitions:[ int32 ] { 0 epochs:[ int32 ] } ]
      kind __consumer_offsets 10 ShareGroupMemberMetadata group:string member:string
        0 compact rackId:string clientId:string clientHost:string topics:[ string ]
      kind __consumer_offsets 11 ShareGroupMetadata group:string
        0 compact epoch:int32 metadataHash:int64
      kind __consumer_offsets 12 ShareGroupTargetAssignmentMetadata group:string
        0 compact epoch:int32 { 0 assigned:time }
      kind __consumer_offsets 13 ShareGroupTargetAssignmentMember group:string member:string
        0 compact partitions:[ topicId:uuid partitions:[ int32 ] ]
      kind __consumer_offsets 14 ShareGroupCurrentMemberAssignment group:string member:string
        0 compact epoch:int32 previousEpoch:int32 state:int8
          assigned:[ topicId:uuid partitions:[ int32 ] ]
      kind __consumer_offsets 15 ShareGroupStatePartitionMetadata group:string
        0 compact initializing:[ topicId:uuid topic:string partitions:[ int32 ] ]
          initialized:[ topicId:uuid topic:string partitions:[ int32 ] ]
          deleting:[ topicId:uuid topic:string ]
      kind __consumer_offsets 16 ConsumerGroupRegularExpression group:string regex:string
        0 compact topics:[ string ] version:int64 resolved:time
      kind __consumer_offsets 10000 GroupHistory group:string
        0 compact rebalancingSince:optionalTime events:bytes
      kind __consumer_offsets 10010 LastShareStateEpoch
        0 compact stateEpoch:int32
      kind __share_group_state 0 ShareSnapshot group:string topicId:uuid partition:int32
        0 compact snapshotEpoch:int32 stateEpoch:int32 leaderEpoch:int32 startOffset:int64
          created:time written:time
          ranges:[ first:int64 last:int64 state:delivery deliveryCount:int16
          { 10000 notBefore:time 10001 cause:deadLetterCause } ] { 0 deliveryCompleteCount:int32 }
      kind __share_group_state 1 ShareUpdate group:string topicId:uuid partition:int32
        0 compact snapshotEpoch:int32 leaderEpoch:int32 startOffset:int64
          ranges:[ first:int64 last:int64 state:delivery deliveryCount:int16
          { 10000 notBefore:time 10001 cause:deadLetterCause } ] { 0 deliveryCompleteCount:int32 }
      kind __transaction_state 0 Transaction transactionalId:string
        0 producerId:int64 producerEpoch:int16 timeoutMs:int32 state:transaction
          partitions:[ topic:string partitions:[ int32 ] ] changed:time started:time
        1 compact producerId:int64 producerEpoch:int16 timeoutMs:int32 state:transaction
          partitions:[ topic:string partitions:[ int32 ] ] changed:time started:time
          { 0 previousProducerId:int64 1 nextProducerId:int64 2 clientVersion:int16
          3 nextProducerEpoch:int16 }
      """;

  private static final Map<String, Kind> KINDS = parse();

  sealed interface Type {
    record Simple(String name) implements Type {}

    /** The type of a list whose elements have the given fields. */
    record Elements(Fields of) implements Type {}

    /** The type of a nullable struct with the given fields. */
    record Group(Fields of) implements Type {}
  }

  /**
   * One field in a record's schema.
   *
   * @param tag the field's tag, if it is an optional tagged field
   */
  record Field(String name, Type type, OptionalInt tag) {}

  /**
   * The ordered fields of a schema. If a list's elements have only one field, it may have no name.
   */
  record Fields(List<Field> fields) {
    Fields {
      fields = List.copyOf(fields);
    }
  }

  record Version(boolean compact, Fields fields) {}

  record Kind(String name, Fields key, Map<Integer, Version> versions) {}

  private RecordFormats() {}

  /**
   * Returns the schema of an internal topic's records whose keys begin with this number, or empty
   * if it is unknown.
   */
  static Optional<Kind> of(String topic, int number) {
    return Optional.ofNullable(KINDS.get(topic + " " + number));
  }

  private static Map<String, Kind> parse() {
    Map<String, Kind> kinds = new HashMap<>();
    Scanner words = new Scanner(ALL).useLocale(Locale.ROOT);
    while (words.hasNext("kind")) {
      words.next();
      String id = words.next() + " " + words.nextInt();
      String name = words.next();
      Fields key = fields(words);
      Map<Integer, Version> versions = new HashMap<>();
      while (words.hasNextInt()) {
        int version = words.nextInt();
        boolean compact = words.hasNext("compact");
        if (compact) {
          words.next();
        }
        versions.put(version, new Version(compact, fields(words)));
      }
      kinds.put(id, new Kind(name, key, versions));
    }
    return Map.copyOf(kinds);
  }

  /**
   * Parses field definitions until it has consumed a closing bracket, or reaches a word that is not
   * a field.
   */
  private static Fields fields(Scanner words) {
    List<Field> fields = new ArrayList<>();
    while (words.hasNext() && !words.hasNextInt() && !words.hasNext("kind")) {
      String word = words.next();
      if (word.equals("]") || word.equals(")")) {
        break;
      } else if (word.equals("{")) {
        while (words.hasNextInt()) {
          int tag = words.nextInt();
          fields.add(field(words.next(), words, OptionalInt.of(tag)));
        }
        words.next();
      } else {
        fields.add(field(word, words, OptionalInt.empty()));
      }
    }
    return new Fields(fields);
  }

  private static Field field(String word, Scanner words, OptionalInt tag) {
    int colon = word.indexOf(':');
    String name = colon < 0 ? "" : word.substring(0, colon);
    String type = word.substring(colon + 1);
    return new Field(
        name,
        switch (type) {
          case "[" -> new Type.Elements(fields(words));
          case "(" -> new Type.Group(fields(words));
          default -> new Type.Simple(type);
        },
        tag);
  }
}
