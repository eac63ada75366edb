package io.barnabas.control.membership;

import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.reports.tags.TaggedField;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/** The tagged fields that Barnabas adds to the registrations and heartbeats of brokers. */
final class MembershipFields {
  private static final int ID_BYTES = 2 * Long.BYTES;

  private MembershipFields() {}

  /**
   * States how old a broker's files are: the epoch of their last use, and the incarnations that
   * have begun to register since. The cluster may have accepted such a registration without the
   * broker hearing of it. Kafka's own field only covers brokers that stopped cleanly.
   */
  static BrokerRegistrationRequestData addUsedEpoch(
      BrokerRegistrationRequestData request, long epoch, Set<Uuid> begun) {
    TaggedField.USED_EPOCH.putLong(request, epoch);
    addIds(request, TaggedField.BEGUN_REGISTRATIONS, begun);
    return request;
  }

  /** The epoch of the last use; empty if the registration lacks it. */
  static OptionalLong usedEpoch(BrokerRegistrationRequestData request) {
    return TaggedField.USED_EPOCH.findLong(request);
  }

  /**
   * Whether the files belong to the last registered incarnation: used with its epoch, or unused
   * since it began to register.
   */
  static boolean hasFilesOf(BrokerRegistrationRequestData request, BrokerImage broker) {
    return usedEpoch(request).equals(OptionalLong.of(broker.epoch()))
        || ids(request, TaggedField.BEGUN_REGISTRATIONS)
            .orElse(Set.of())
            .contains(broker.incarnation());
  }

  /**
   * Lists the topics that may have lost acknowledged records in a crash. Only the broker can tell:
   * by a file of its own, and because settings may have changed since.
   */
  static void addUnflushedTopics(BrokerRegistrationRequestData request, Set<Uuid> topics) {
    addIds(request, TaggedField.UNFLUSHED_TOPICS, topics);
  }

  /** Empty if any topic may be concerned. */
  static Optional<Set<Uuid>> unflushedTopics(BrokerRegistrationRequestData request) {
    return ids(request, TaggedField.UNFLUSHED_TOPICS);
  }

  /** Lists the data directories without free space. Kafka's brokers fail when a disk is full. */
  static void addFullDirectories(BrokerHeartbeatRequestData request, List<Uuid> directories) {
    if (!directories.isEmpty()) {
      addIds(request, TaggedField.FULL_DIRECTORIES, directories);
    }
  }

  static List<Uuid> fullDirectories(BrokerHeartbeatRequestData request) {
    return ids(request, TaggedField.FULL_DIRECTORIES).map(List::copyOf).orElse(List.of());
  }

  private static void addIds(ApiMessage message, TaggedField tag, Collection<Uuid> ids) {
    ByteBuffer bytes = ByteBuffer.allocate(ids.size() * ID_BYTES);
    ids.stream()
        .sorted()
        .forEach(
            id -> bytes.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits()));
    tag.put(message, bytes.array());
  }

  /** The ids in the field; empty if the message has no such field. */
  private static Optional<Set<Uuid>> ids(ApiMessage message, TaggedField tag) {
    return tag.find(message)
        .filter(bytes -> bytes.length % ID_BYTES == 0)
        .map(bytes -> ids(ByteBuffer.wrap(bytes)));
  }

  private static Set<Uuid> ids(ByteBuffer bytes) {
    Set<Uuid> ids = new HashSet<>();
    while (bytes.hasRemaining()) {
      ids.add(new Uuid(bytes.getLong(), bytes.getLong()));
    }
    return ids;
  }
}
