package io.barnabas.control.membership;

import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.MetadataRecord.FormerDirectory;
import io.barnabas.reports.tags.TaggedField;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;

/**
 * Writes and reads the tagged fields of a broker's registration that list the data directories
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
      addBegunEpochs(request, uses);
    }
    return request;
  }

  private static void addBegunEpochs(
      BrokerRegistrationRequestData request, Map<Uuid, DirectoryUse> uses) {
    int count = uses.values().stream().mapToInt(use -> use.begunEpochs().size()).sum();
    if (count > 0) {
      ByteBuffer bytes = ByteBuffer.allocate(count * (ID_BYTES + Long.BYTES));
      uses.forEach((directory, use) ->
          use.begunEpochs().stream()
              .sorted()
              .forEach(epoch -> put(bytes, directory).putLong(epoch)));
      TaggedField.BEGUN_EPOCHS.put(request, bytes.array());
    }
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
          long epoch = lastEpoch(directory, use, broker);
          if (epoch != broker.epoch()) {
            old.put(directory, epoch);
          }
        });
    return old;
  }

  /**
   * Returns the broker epoch of a directory's last use. A directory that has recorded only the
   * beginning of a registration has failed during it, so it counts as current for that epoch. A
   * copy made at or after that moment cannot be detected. The registration must have listed the
   * directory, because only then has the controller checked its age.
   */
  private static long lastEpoch(Uuid directory, DirectoryUse use, BrokerImage broker) {
    OptionalLong listed = lastListedEpoch(directory, broker);
    boolean wasBegun =
        listed.isPresent()
            && (use.begunEpochs().contains(listed.getAsLong())
                || (listed.getAsLong() == broker.epoch()
                    && use.begun().contains(broker.incarnation())));
    return wasBegun ? listed.getAsLong() : use.epoch();
  }

  /** Returns the broker epoch of the last registration that listed a directory. */
  private static OptionalLong lastListedEpoch(Uuid directory, BrokerImage broker) {
    return broker.directories().contains(directory)
        ? OptionalLong.of(broker.epoch())
        : broker.former().stream()
            .filter(each -> each.id().equals(directory))
            .mapToLong(FormerDirectory::epoch)
            .findFirst();
  }

  private static Map<Uuid, DirectoryUse> readAll(BrokerRegistrationRequestData request) {
    Map<Uuid, DirectoryUse> uses = new HashMap<>();
    try {
      Map<Uuid, Set<Long>> begunEpochs = readBegunEpochs(request);
      TaggedField.STALE_DIRECTORIES
          .find(request)
          .ifPresent(bytes -> read(ByteBuffer.wrap(bytes), begunEpochs, uses));
    } catch (BufferUnderflowException e) {
      throw new InvalidRequestException(
          "The registration's list of stale directories is malformed", e);
    }
    return uses;
  }

  private static Map<Uuid, Set<Long>> readBegunEpochs(BrokerRegistrationRequestData request) {
    Map<Uuid, Set<Long>> epochs = new HashMap<>();
    ByteBuffer bytes = ByteBuffer.wrap(TaggedField.BEGUN_EPOCHS.find(request).orElse(new byte[0]));
    while (bytes.hasRemaining()) {
      epochs.computeIfAbsent(id(bytes), _ -> new HashSet<>()).add(bytes.getLong());
    }
    return epochs;
  }

  private static void read(
      ByteBuffer bytes, Map<Uuid, Set<Long>> begunEpochs, Map<Uuid, DirectoryUse> uses) {
    while (bytes.hasRemaining()) {
      Uuid directory = id(bytes);
      long epoch = bytes.getLong();
      Set<Uuid> begun = new HashSet<>();
      for (int left = bytes.getInt(); left > 0; left--) {
        begun.add(id(bytes));
      }
      uses.put(
          directory, new DirectoryUse(epoch, begun, begunEpochs.getOrDefault(directory, Set.of())));
    }
  }

  private static Uuid id(ByteBuffer bytes) {
    return new Uuid(bytes.getLong(), bytes.getLong());
  }
}
