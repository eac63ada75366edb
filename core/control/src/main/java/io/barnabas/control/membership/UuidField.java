package io.barnabas.control.membership;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/** A tagged field with ids, which only Barnabas nodes understand. */
final class UuidField {
  private static final int ID_BYTES = 2 * Long.BYTES;

  private UuidField() {}

  /** Adds the field to a message. */
  static void add(ApiMessage message, int tag, Collection<Uuid> ids) {
    ByteBuffer bytes = ByteBuffer.allocate(ids.size() * ID_BYTES);
    ids.stream()
        .sorted()
        .forEach(
            id -> bytes.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits()));
    message.unknownTaggedFields().add(new RawTaggedField(tag, bytes.array()));
    // The protocol wants tagged fields in the order of their tags.
    message.unknownTaggedFields().sort(Comparator.comparingInt(RawTaggedField::tag));
  }

  /** The ids in the field; empty if the message has no such field. */
  static Optional<Set<Uuid>> in(ApiMessage message, int tag) {
    return message.unknownTaggedFields().stream()
        .filter(field -> field.tag() == tag && field.size() % ID_BYTES == 0)
        .findFirst()
        .map(field -> ids(ByteBuffer.wrap(field.data())));
  }

  private static Set<Uuid> ids(ByteBuffer bytes) {
    Set<Uuid> ids = new HashSet<>();
    while (bytes.hasRemaining()) {
      ids.add(new Uuid(bytes.getLong(), bytes.getLong()));
    }
    return ids;
  }
}
