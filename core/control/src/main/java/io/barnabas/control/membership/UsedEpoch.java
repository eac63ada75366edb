package io.barnabas.control.membership;

import io.barnabas.metadata.MetadataRecord.BrokerImage;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * States in a broker's registration how old its files are: the epoch of their last use, and the
 * incarnations that have begun to register since. The cluster may have accepted such a registration
 * without the broker hearing of it. Kafka's own field only covers brokers that stopped cleanly.
 */
final class UsedEpoch {
  /** Tags that only Barnabas uses. */
  private static final int EPOCH = 10_000;

  private static final int BEGUN = 10_002;

  private UsedEpoch() {}

  /** Adds both fields. */
  static BrokerRegistrationRequestData in(
      BrokerRegistrationRequestData request, long epoch, Set<Uuid> begun) {
    byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(epoch).array();
    request.unknownTaggedFields().add(new RawTaggedField(EPOCH, bytes));
    UuidField.add(request, BEGUN, begun);
    return request;
  }

  /** The epoch of the last use; empty if the registration lacks it. */
  static OptionalLong of(BrokerRegistrationRequestData request) {
    return request.unknownTaggedFields().stream()
        .filter(field -> field.tag() == EPOCH && field.size() == Long.BYTES)
        .mapToLong(field -> ByteBuffer.wrap(field.data()).getLong())
        .findFirst();
  }

  /**
   * Whether the files belong to the last registered incarnation: used with its epoch, or unused
   * since it began to register.
   */
  static boolean areOf(BrokerRegistrationRequestData request, BrokerImage broker) {
    return of(request).equals(OptionalLong.of(broker.epoch()))
        || UuidField.in(request, BEGUN).orElse(Set.of()).contains(broker.incarnation());
  }
}
