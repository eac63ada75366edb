package io.barnabas.metadata.cluster;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.reports.tags.TaggedField;
import java.util.List;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The voters that the nodes' files ask for. The active controller adds them to its description of
 * the quorum; Kafka has no such fields, and its clients read past them.
 *
 * @param controllers the nodes that last started with the controller role
 * @param named the nodes in the active controller's {@code controller.quorum.voters}
 * @param bootstrapServers how many addresses its {@code controller.quorum.bootstrap.servers} has
 */
public record IntendedVoters(List<Integer> controllers, List<Integer> named, int bootstrapServers) {
  /** What a node reports that does not have these fields. */
  public static final IntendedVoters UNKNOWN = new IntendedVoters(List.of(), List.of(), 0);

  /** Sorts the lists. */
  public IntendedVoters {
    controllers = controllers.stream().sorted().toList();
    named = named.stream().sorted().toList();
  }

  /** The registered controllers of an image, and the voters of a file. */
  public static IntendedVoters of(ClusterImage image, List<Integer> named, int bootstrapServers) {
    return new IntendedVoters(
        image.controllers().values().stream()
            .filter(controller -> hasRoleNow(controller, image))
            .map(MetadataRecord.ControllerImage::id)
            .toList(),
        named,
        bootstrapServers);
  }

  /** How many voters the active controller's file asks for. */
  public int count() {
    return Math.max(named.size(), bootstrapServers);
  }

  /** A controller's registration stays when the node restarts as a broker only. */
  private static boolean hasRoleNow(MetadataRecord.ControllerImage controller, ClusterImage image) {
    return image
        .broker(controller.id())
        .map(broker -> broker.incarnation().equals(controller.incarnation()))
        .orElse(true);
  }

  public void addTo(ApiMessage response) {
    TaggedField.CONTROLLERS.putInts(response, controllers);
    TaggedField.NAMED_VOTERS.putInts(response, named);
    TaggedField.BOOTSTRAP_SERVERS.putInt(response, bootstrapServers);
  }

  public static IntendedVoters in(ApiMessage response) {
    return new IntendedVoters(
        TaggedField.CONTROLLERS.findInts(response),
        TaggedField.NAMED_VOTERS.findInts(response),
        TaggedField.BOOTSTRAP_SERVERS.findInt(response).orElse(0));
  }
}
