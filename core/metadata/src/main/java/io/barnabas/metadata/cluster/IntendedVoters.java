package io.barnabas.metadata.cluster;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.reports.tags.TaggedField;
import java.util.List;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The voters that the nodes' configuration files call for. The active controller adds them to its
 * DescribeQuorum response as tagged fields, which Kafka's clients ignore.
 *
 * @param controllers the nodes that last started with the controller role
 * @param named the nodes in the active controller's {@code controller.quorum.voters}
 * @param bootstrapServers the number of addresses in its {@code
 *     controller.quorum.bootstrap.servers}
 */
public record IntendedVoters(List<Integer> controllers, List<Integer> named, int bootstrapServers) {
  /** The value for a response that lacks the tagged fields with the intended voters. */
  public static final IntendedVoters UNKNOWN = new IntendedVoters(List.of(), List.of(), 0);

  public IntendedVoters {
    controllers = controllers.stream().sorted().toList();
    named = named.stream().sorted().toList();
  }

  /**
   * Combines the image's registered controllers with the voter settings from the active
   * controller's configuration file.
   */
  public static IntendedVoters of(ClusterImage image, List<Integer> named, int bootstrapServers) {
    return new IntendedVoters(
        image.controllers().values().stream()
            .filter(controller -> hasRoleNow(controller, image))
            .map(MetadataRecord.ControllerImage::id)
            .toList(),
        named,
        bootstrapServers);
  }

  /** Returns the number of voters that the active controller's configuration file calls for. */
  public int count() {
    return Math.max(named.size(), bootstrapServers);
  }

  /**
   * Returns whether a registered controller still runs with the controller role. The registration
   * alone does not tell, because it stays when the node restarts as a broker only.
   */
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

  public static IntendedVoters readFrom(ApiMessage response) {
    return new IntendedVoters(
        TaggedField.CONTROLLERS.findInts(response),
        TaggedField.NAMED_VOTERS.findInts(response),
        TaggedField.BOOTSTRAP_SERVERS.findInt(response).orElse(0));
  }
}
