package io.barnabas.metadata.cluster;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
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
 * @param bootstrapServers how many addresses its {@code controller.quorum.bootstrap.servers} has
 */
public record IntendedVoters(List<Integer> controllers, List<Integer> named, int bootstrapServers) {
  /** What a node reports that does not have these fields. */
  public static final IntendedVoters UNKNOWN = new IntendedVoters(List.of(), List.of(), 0);

  private static final int CONTROLLERS_TAG = 10_020;
  private static final int NAMED_TAG = 10_021;
  private static final int BOOTSTRAP_SERVERS_TAG = 10_022;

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

  /** Adds the fields to a response, after those with lower tags. */
  public void addTo(ApiMessage response) {
    response.unknownTaggedFields().add(field(CONTROLLERS_TAG, controllers));
    response.unknownTaggedFields().add(field(NAMED_TAG, named));
    response.unknownTaggedFields().add(field(BOOTSTRAP_SERVERS_TAG, List.of(bootstrapServers)));
  }

  private static RawTaggedField field(int tag, List<Integer> numbers) {
    ByteBuffer bytes = ByteBuffer.allocate(numbers.size() * Integer.BYTES);
    numbers.forEach(bytes::putInt);
    return new RawTaggedField(tag, bytes.array());
  }

  public static IntendedVoters in(ApiMessage response) {
    return new IntendedVoters(
        numbers(response, CONTROLLERS_TAG),
        numbers(response, NAMED_TAG),
        numbers(response, BOOTSTRAP_SERVERS_TAG).stream().findFirst().orElse(0));
  }

  private static List<Integer> numbers(ApiMessage response, int tag) {
    return response.unknownTaggedFields().stream()
        .filter(field -> field.tag() == tag)
        .map(field -> ByteBuffer.wrap(field.data()).asIntBuffer())
        .flatMap(numbers -> IntStream.range(0, numbers.limit()).mapToObj(numbers::get))
        .toList();
  }
}
