package io.barnabas.metadata.partition;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import org.apache.kafka.common.errors.StaleBrokerEpochException;

/** Checks that a request comes from a broker's current registration. */
final class BrokerEpochCheck {
  private BrokerEpochCheck() {}

  /**
   * Checks that a broker is registered with the given epoch.
   *
   * @throws StaleBrokerEpochException if the broker is unknown or has another epoch
   */
  static void check(ClusterImage image, int id, long epoch) {
    MetadataRecord.BrokerImage broker = image.brokers().get(id);
    if (broker == null) {
      throw new StaleBrokerEpochException(
          "No broker registration found for broker id %s".formatted(id));
    }
    if (broker.epoch() != epoch) {
      throw new StaleBrokerEpochException(
          "Expected broker epoch %s, but got broker epoch %s".formatted(broker.epoch(), epoch));
    }
  }
}
