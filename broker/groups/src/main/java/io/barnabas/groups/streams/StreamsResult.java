package io.barnabas.groups.streams;

import io.barnabas.groups.topology.Topology;
import java.util.List;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a heartbeat of a streams group.
 *
 * @param toCreate the topics that the group waits for. They are created with its permissions
 */
public record StreamsResult(
    StreamsGroupHeartbeatResponseData response, List<Topology.InternalTopic> toCreate) {
  /** The response to a heartbeat that has changed nothing. */
  public static StreamsResult refusal(Errors error, @Nullable String sentence) {
    return new StreamsResult(
        new StreamsGroupHeartbeatResponseData()
            .setErrorCode(error.code())
            .setErrorMessage(sentence),
        List.of());
  }
}
