package io.barnabas.control.membership;

import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.reports.tags.TaggedField;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;

/**
 * Writes and reads the tagged field of a broker's registration that lists the data directories
 * which the broker last used earlier than its other ones. Such a directory was missing for a while,
 * or is an old copy.
 */
final class StaleDirectories {

  private static final int ID_BYTES = 2 * Long.BYTES;
  private static final int HEAD_BYTES = ID_BYTES + Long.BYTES + Integer.BYTES;

  private StaleDirectories() {}

  /**
   * Adds the stale data directories to a registration request, if there are any, and returns the
   * request.
   */
  static BrokerRegistrationRequestData addTo(
      BrokerRegistrationRequestData request, Map<Uuid, DirectoryUse> uses) {
    if (!uses.isEmpty()) {
      int size =
          uses.values().stream().mapToInt(use -> HEAD_BYTES + use.begun().size() * ID_BYTES).sum();
      ByteBuffer bytes = ByteBuffer.allocate(size);
      uses.forEach((directory, use) -> {
        put(bytes, directory).putLong(use.epoch()).putInt(use.begun().size());
        use.begun().forEach(each -> put(bytes, each));
      });
      TaggedField.STALE_DIRECTORIES.put(request, bytes.array());
    }
    return request;
  }

  private static ByteBuffer put(ByteBuffer bytes, Uuid id) {
    return bytes.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
  }

  /**
   * Returns the data directories in a registration that the broker's last registered incarnation
   * did not use last, each with the broker epoch of its last use.
   *
   * @throws InvalidRequestException if the field is malformed
   */
  static Map<Uuid, Long> olderThanRegistration(
      BrokerRegistrationRequestData request, BrokerImage broker) {
    Map<Uuid, Long> old = new HashMap<>();
    readAll(request)
        .forEach((directory, use) -> {
          if (use.epoch() != broker.epoch() && !use.begun().contains(broker.incarnation())) {
            old.put(directory, use.epoch());
          }
        });
    return old;
  }

  private static Map<Uuid, DirectoryUse> readAll(BrokerRegistrationRequestData request) {
    Map<Uuid, DirectoryUse> uses = new HashMap<>();
    try {
      TaggedField.STALE_DIRECTORIES
          .find(request)
          .ifPresent(bytes -> read(ByteBuffer.wrap(bytes), uses));
    } catch (BufferUnderflowException e) {
      throw new InvalidRequestException(
          "The registration's list of stale directories is malformed", e);
    }
    return uses;
  }

  private static void read(ByteBuffer bytes, Map<Uuid, DirectoryUse> uses) {
    while (bytes.hasRemaining()) {
      Uuid directory = id(bytes);
      long epoch = bytes.getLong();
      Set<Uuid> begun = new HashSet<>();
      for (int left = bytes.getInt(); left > 0; left--) {
        begun.add(id(bytes));
      }
      uses.put(directory, new DirectoryUse(epoch, begun));
    }
  }

  private static Uuid id(ByteBuffer bytes) {
    return new Uuid(bytes.getLong(), bytes.getLong());
  }
}
