package io.barnabas.metadata.cluster;

import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Removes a controller's registration, so that its feature levels no longer hold back an upgrade.
 * The voters and the node's registration as a broker stay. A controller that still runs registers
 * again.
 */
public record UnregisterController(int id) implements Command<UnregisterController.Unregistered> {
  @Override
  public Decision<Unregistered> decide(ClusterImage image, long nowMs) {
    if (image.activeController().id() == id) {
      throw new InvalidRequestException(
          "Node %s is the active controller. Stop it before you unregister it.".formatted(id));
    }
    if (!image.controllers().containsKey(id)) {
      throw Errors.CONTROLLER_ID_NOT_REGISTERED.exception(
          "The cluster has no controller %s.".formatted(id));
    }
    List<MetadataRecord> records =
        new ArrayList<>(List.of(new MetadataRecord.ControllerUnregistered(id)));
    if (image.broker(id).isEmpty()) {
      image
          .balancer()
          .recordsToSetMark(new Mark(Mark.Kind.MAINTENANCE, id), false)
          .forEach(records::add);
    }
    return new Decision<>(records, new Unregistered());
  }

  public record Unregistered() {}
}
