package io.barnabas.groups.streams;

import io.barnabas.groups.topology.Topology;
import java.util.List;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The result of a streams heartbeat: the response, and the internal topics to create.
 *
 * @param toCreate the missing internal topics, which are created with the member's permissions
 */
public record StreamsResult(
    StreamsGroupHeartbeatResponseData response, List<Topology.InternalTopic> toCreate) {
  /** Builds the result of a streams heartbeat that failed with the given error and message. */
  public static StreamsResult refusal(Errors error, @Nullable String sentence) {
    return new StreamsResult(
        new StreamsGroupHeartbeatResponseData()
            .setErrorCode(error.code())
            .setErrorMessage(sentence),
        List.of());
  }
}
