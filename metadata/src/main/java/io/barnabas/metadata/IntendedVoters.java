package io.barnabas.metadata;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * The voters that the nodes' files ask for. The active controller adds them to its description of
 * the quorum; Kafka has no such fields, and its clients read past them.
 *
 * @param controllers the nodes that last started with the controller role
 * @param named the nodes in the active controller's {@code controller.quorum.voters}
 */
public record IntendedVoters(List<Integer> controllers, List<Integer> named) {
  /** What a node reports that does not have these fields. */
  public static final IntendedVoters UNKNOWN = new IntendedVoters(List.of(), List.of());

  private static final int CONTROLLERS_TAG = 10_020;
  private static final int NAMED_TAG = 10_021;

  /** Sorts the lists. */
  public IntendedVoters {
    controllers = controllers.stream().sorted().toList();
    named = named.stream().sorted().toList();
  }

  /** The registered controllers of an image, and the voters of a file. */
  public static IntendedVoters of(ClusterImage image, List<Integer> named) {
    return new IntendedVoters(
        image.controllers().values().stream()
            .filter(controller -> hasRoleNow(controller, image))
            .map(Fact.ControllerImage::id)
            .toList(),
        named);
  }

  /** A controller's registration stays when the node restarts as a broker only. */
  private static boolean hasRoleNow(Fact.ControllerImage controller, ClusterImage image) {
    return image
        .broker(controller.id())
        .map(broker -> broker.incarnation().equals(controller.incarnation()))
        .orElse(true);
  }

  /** Adds the fields to a response, after those with lower tags. */
  public void addTo(ApiMessage response) {
    response.unknownTaggedFields().add(field(CONTROLLERS_TAG, controllers));
    response.unknownTaggedFields().add(field(NAMED_TAG, named));
  }

  private static RawTaggedField field(int tag, List<Integer> ids) {
    ByteBuffer bytes = ByteBuffer.allocate(ids.size() * Integer.BYTES);
    ids.forEach(bytes::putInt);
    return new RawTaggedField(tag, bytes.array());
  }

  /** The fields of a response. */
  public static IntendedVoters in(ApiMessage response) {
    return new IntendedVoters(ids(response, CONTROLLERS_TAG), ids(response, NAMED_TAG));
  }

  private static List<Integer> ids(ApiMessage response, int tag) {
    return response.unknownTaggedFields().stream()
        .filter(field -> field.tag() == tag)
        .map(field -> ByteBuffer.wrap(field.data()).asIntBuffer())
        .flatMap(ids -> IntStream.range(0, ids.limit()).mapToObj(ids::get))
        .toList();
  }
}
