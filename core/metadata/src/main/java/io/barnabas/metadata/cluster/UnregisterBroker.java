package io.barnabas.metadata.cluster;

import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.partition.Elections;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;

/**
 * The command that permanently removes a node from the cluster, as a broker and as a controller.
 * Other brokers take over its leaderships, but partitions stay assigned to it until they are
 * reassigned.
 */
public record UnregisterBroker(int id) implements Command<UnregisterBroker.Unregistered> {
  /** The setting that keeps new replicas off a broker that is about to leave. */
  public static final String CORDONED_LOG_DIRS = "cordoned.log.dirs";

  @Override
  public boolean mayHaveAnySize() {
    return true;
  }

  /**
   * Unregisters the node. If the node is still running, it will register again.
   *
   * @throws BrokerIdNotRegisteredException if the cluster knows no such node
   */
  @Override
  public Decision<Unregistered> decide(ClusterImage image, long nowMs) {
    List<MetadataRecord> records = new ArrayList<>();
    // The other nodes need the address of the active controller.
    if (image.controllers().containsKey(id) && image.activeController().id() != id) {
      records.add(new MetadataRecord.ControllerUnregistered(id));
    }
    MetadataRecord.BrokerImage broker = image.brokers().get(id);
    if (broker == null && !records.isEmpty()) {
      image
          .balancer()
          .recordsToSetMark(new Mark(Mark.Kind.MAINTENANCE, id), false)
          .forEach(records::add);
      return new Decision<>(records, new Unregistered());
    }
    if (broker == null) {
      throw new BrokerIdNotRegisteredException(
          "Broker ID %s is not currently registered".formatted(id));
    }
    records.add(new MetadataRecord.BrokerUnregistered(id, broker.epoch()));
    for (Mark.Kind kind : List.of(Mark.Kind.MAINTENANCE, Mark.Kind.FILLING)) {
      image.balancer().recordsToSetMark(new Mark(kind, id), false).forEach(records::add);
    }
    // Remove the cordon, or a later broker with this ID would get no replicas.
    ConfigResource settings = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id));
    if (image.configsOf(settings).containsKey(CORDONED_LOG_DIRS)) {
      records.add(new MetadataRecord.ConfigChanged(settings, CORDONED_LOG_DIRS, Optional.empty()));
    }
    // A displaced partition can never return to this broker, so its pin is released and does not
    // hold it where it is.
    image.balancer().pinned().entrySet().stream()
        .filter(pin -> pin.getValue().contains(id))
        .flatMap(pin -> image.balancer().recordsToSetPin(pin.getKey(), false))
        .forEach(records::add);
    records.addAll(
        new Elections(image.apply(records))
            .changesWithoutBrokers(Set.of(id), Causes.of(Cause.Type.UNREGISTERED, id)));
    records.addAll(RebootstrappedBrokers.recordsToStopWaitingFor(image, id, image.apply(records)));
    return new Decision<>(records, new Unregistered());
  }

  /** The response that confirms that the node is unregistered. */
  public record Unregistered() {}
}
