package io.barnabas.coordinator.group;

import io.barnabas.coordinator.streams.Topology;
import java.util.List;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a heartbeat of a streams group.
 *
 * @param response for the member
 * @param toCreate the topics that the group waits for. They are created with the member's rights
 */
public record StreamsAnswer(
    StreamsGroupHeartbeatResponseData response, List<Topology.InternalTopic> toCreate) {
  /** The answer to a heartbeat that has changed nothing. */
  public static StreamsAnswer refusal(Errors error, @Nullable String sentence) {
    return new StreamsAnswer(
        new StreamsGroupHeartbeatResponseData()
            .setErrorCode(error.code())
            .setErrorMessage(sentence),
        List.of());
  }
}
