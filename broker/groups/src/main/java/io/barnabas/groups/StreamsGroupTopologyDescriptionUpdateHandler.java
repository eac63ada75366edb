package io.barnabas.groups;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.Handler;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.streams.TopologyDescriptions;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * StreamsGroupTopologyDescriptionUpdate, version 0: a member sends the description of its topology
 * (KIP-1331). Responds when the description is replicated. Kafka passes it to a plugin, and refuses
 * the request if it has none.
 */
final class StreamsGroupTopologyDescriptionUpdateHandler
    extends Handler<StreamsGroupTopologyDescriptionUpdateRequestData> {
  private final Supplier<ClusterImage> images;
  private final Groups groups;

  StreamsGroupTopologyDescriptionUpdateHandler(Supplier<ClusterImage> images, Groups groups) {
    super(ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE, 0, 0);
    this.images = images;
    this.groups = groups;
  }

  @Override
  public void handle(StreamsGroupTopologyDescriptionUpdateRequestData request, Call call) {
    GroupCommand command;
    try {
      command = command(request, call);
    } catch (ApiException e) {
      call.respond(response(ApiError.fromThrowable(e)));
      return;
    }
    groups.<ApiMessage>respond(
        call,
        groups
            .coordinator()
            .<ApiError>submit(request.groupId(), command, call.client().heapLimitKey())
            .thenApply(it -> response(it)),
        response -> response,
        error -> response(new ApiError(error)));
  }

  private GroupCommand command(
      StreamsGroupTopologyDescriptionUpdateRequestData request, Call call) {
    if (!TopologyDescriptions.areStored(images.get())) {
      throw new UnsupportedVersionException(
          "Topology descriptions need streams.version 1 and barnabas.version 2.");
    }
    if (!AccessChecks.allowsGroup(call, AclOperation.READ, request.groupId())) {
      throw Errors.GROUP_AUTHORIZATION_FAILED.exception();
    }
    return TopologyDescriptions.command(request);
  }

  private static ApiMessage response(ApiError error) {
    return new StreamsGroupTopologyDescriptionUpdateResponseData()
        .setErrorCode(error.error().code())
        .setErrorMessage(error.message());
  }
}
