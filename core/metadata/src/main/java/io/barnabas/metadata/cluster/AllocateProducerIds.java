package io.barnabas.metadata.cluster;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** Gives a broker a block of producer ids that no other broker gets. */
public record AllocateProducerIds(int brokerId, long brokerEpoch)
    implements Command<AllocateProducerIds.Block> {
  public static final int BLOCK_LENGTH = 1000;

  @Override
  public boolean isFromClusterNode() {
    return true;
  }

  @Override
  public Decision<Block> decide(ClusterImage image, long nowMs) {
    MetadataRecord.BrokerImage broker = image.brokers().get(brokerId);
    if (broker == null || broker.epoch() != brokerEpoch) {
      return refused(
          Errors.STALE_BROKER_EPOCH,
          broker == null
              ? "No broker registration found for broker id %s".formatted(brokerId)
              : "Expected broker epoch %s, but got broker epoch %s"
                  .formatted(broker.epoch(), brokerEpoch));
    }
    long first = image.nextProducerId();
    if (first > Long.MAX_VALUE - BLOCK_LENGTH) {
      return refused(Errors.UNKNOWN_SERVER_ERROR, "All producer ids have been given out");
    }
    return new Decision<>(
        List.of(new MetadataRecord.ProducerIdsAllocated(first + BLOCK_LENGTH)),
        new Block(Errors.NONE, Optional.empty(), first, BLOCK_LENGTH));
  }

  private static Decision<Block> refused(Errors error, String message) {
    return new Decision<>(List.of(), new Block(error, Optional.of(message), -1, 0));
  }

  /**
   * The response to a request for producer IDs: {@code length} consecutive IDs that start at {@code
   * firstId}.
   *
   * @param message why the request was refused; empty on success
   * @param firstId -1 if refused
   * @param length 0 if refused
   */
  public record Block(Errors error, Optional<String> message, long firstId, int length) {}
}
