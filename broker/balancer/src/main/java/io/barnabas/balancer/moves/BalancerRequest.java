package io.barnabas.balancer.moves;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ManagedMove.Pace;
import io.barnabas.metadata.RecordInput;
import io.barnabas.metadata.RecordOutput;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.UnreadableMetadataException;
import io.barnabas.reports.tags.TaggedField;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;

/**
 * What an operator asks of the balancer. It travels in a tagged field of
 * AlterPartitionReassignments, and so has that request's ACL, audit and forwarding. Nodes below
 * {@link io.barnabas.metadata.ReleaseLevels#BALANCER} ignore the field, so a client checks the
 * cluster's level first.
 */
public sealed interface BalancerRequest {
  /**
   * Queues the request's reassignments instead of starting them at once.
   *
   * @param bytes the expected size of each reassignment's copies, in the order of the request
   */
  record Queue(Cause cause, Pace pace, List<Long> bytes) implements BalancerRequest {
    private static final Set<Cause.Type> CAUSES =
        Set.of(
            Cause.Type.BALANCE_REQUESTED,
            Cause.Type.REMOVAL_REQUESTED,
            Cause.Type.REPLICAS_REQUESTED);

    public Queue {
      bytes = List.copyOf(bytes);
      if (!CAUSES.contains(cause.type())
          || pace.atOnce() < 1
          || bytes.stream().anyMatch(each -> each < 0)) {
        throw new IllegalArgumentException("No request of an operator: " + cause + ", " + pace);
      }
    }
  }

  /** Stops the balancer from starting moves until a {@link Resume}. Running moves continue. */
  record Pause() implements BalancerRequest {}

  record Resume() implements BalancerRequest {}

  /** Drops the queued moves, undoes the running ones, and pauses. */
  record Cancel() implements BalancerRequest {}

  /** Begins or ends a node's maintenance. */
  record Maintenance(int broker, boolean isOn) implements BalancerRequest {}

  /**
   * Pins partitions to their current brokers, so that the balancer does not move them, or releases
   * such pins.
   *
   * @param topic empty for all topics; internal ones are then not pinned
   * @param partition empty for all partitions of the topic
   */
  record Pins(Optional<String> topic, Optional<Integer> partition, boolean isOn)
      implements BalancerRequest {
    public boolean selects(String name, int number) {
      return topic.map(name::equals).orElse(!isOn || !TopicImage.isInternal(name))
          && partition.stream().allMatch(each -> each == number);
    }
  }

  /**
   * Encodes this request into the tagged field of an AlterPartitionReassignments request, and
   * returns that request.
   */
  default AlterPartitionReassignmentsRequestData addTo(
      AlterPartitionReassignmentsRequestData request) {
    RecordOutput out = new RecordOutput();
    switch (this) {
      case Queue(Cause cause, Pace pace, List<Long> bytes) -> {
        out.count(0);
        cause.write(out);
        out.int64(pace.bytesPerSecond());
        out.count(pace.atOnce());
        out.list(bytes, RecordOutput::int64);
      }
      case Pause() -> out.count(1);
      case Resume() -> out.count(2);
      case Cancel() -> out.count(3);
      case Maintenance(int broker, boolean isOn) -> {
        out.count(4);
        out.count(broker);
        out.bool(isOn);
      }
      case Pins(Optional<String> topic, Optional<Integer> partition, boolean isOn) -> {
        out.count(5);
        out.optionalString(topic);
        out.optional(partition, RecordOutput::int32);
        out.bool(isOn);
      }
    }
    TaggedField.BALANCER_REQUEST.put(request, out.toByteArray());
    return request;
  }

  /**
   * Decodes the balancer request in the tagged field of an AlterPartitionReassignments request.
   * Returns empty for a plain Kafka request.
   *
   * @throws InvalidRequestException if this release cannot read the field
   */
  static Optional<BalancerRequest> in(AlterPartitionReassignmentsRequestData request) {
    try {
      return TaggedField.BALANCER_REQUEST
          .find(request)
          .map(field -> RecordInput.readAll(field, "The field", BalancerRequest::read));
    } catch (UnreadableMetadataException e) {
      throw new InvalidRequestException("The request to the balancer cannot be read.", e);
    }
  }

  private static BalancerRequest read(RecordInput in) {
    int type = in.count();
    return switch (type) {
      case 0 ->
          new Queue(Cause.read(in), new Pace(in.int64(), in.count()), in.list(RecordInput::int64));
      case 1 -> new Pause();
      case 2 -> new Resume();
      case 3 -> new Cancel();
      case 4 -> new Maintenance(in.count(), in.bool());
      case 5 -> new Pins(in.optionalString(), in.optional(RecordInput::int32), in.bool());
      default -> throw new IllegalArgumentException("A request of type " + type);
    };
  }
}
