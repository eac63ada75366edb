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
   * Adds the age of a broker's data directories to its registration: the broker epoch of their last
   * use, and the incarnations that have begun to register since. The controller may have accepted
   * such a registration although the broker never got the response. Kafka's own field covers only
   * brokers that stopped cleanly.
   */
  static BrokerRegistrationRequestData addUsedEpoch(
      BrokerRegistrationRequestData request, long epoch, Set<Uuid> begun) {
    TaggedField.USED_EPOCH.putLong(request, epoch);
    addIds(request, TaggedField.BEGUN_REGISTRATIONS, begun);
    return request;
  }

  /**
   * Returns the broker epoch with which the registering broker's data directories were last used;
   * empty if the request lacks that field.
   */
  static OptionalLong usedEpoch(BrokerRegistrationRequestData request) {
    return TaggedField.USED_EPOCH.findLong(request);
  }

  /**
   * Returns whether the registering broker has the data directories of the last registered
   * incarnation: they were last used with its epoch, or record that it began to register.
   */
  static boolean hasFilesOf(BrokerRegistrationRequestData request, BrokerImage broker) {
    return usedEpoch(request).equals(OptionalLong.of(broker.epoch()))
        || ids(request, TaggedField.BEGUN_REGISTRATIONS)
            .orElse(Set.of())
            .contains(broker.incarnation());
  }

  /**
   * Adds to a registration the topics that may have lost acknowledged records in a crash, because
   * their fsync was deferred. Only the broker knows them, from a file of its own; the topics'
   * settings may have changed since.
   */
  static void addUnflushedTopics(BrokerRegistrationRequestData request, Set<Uuid> topics) {
    addIds(request, TaggedField.UNFLUSHED_TOPICS, topics);
  }

  /**
   * Returns the topics that the registering broker may have lost acknowledged records of in a
   * crash. An empty Optional means that any topic may be affected.
   */
  static Optional<Set<Uuid>> unflushedTopics(BrokerRegistrationRequestData request) {
    return ids(request, TaggedField.UNFLUSHED_TOPICS);
  }

  /**
   * Adds the data directories without free space to a heartbeat. Kafka has no such field, because
   * its brokers fail when a disk is full.
   */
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

  /**
   * Returns the IDs in a tagged field of the message; empty if the field is missing or malformed.
   */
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
