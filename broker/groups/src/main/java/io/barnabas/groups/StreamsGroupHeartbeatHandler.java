package io.barnabas.groups;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.streams.StreamsChecks;
import io.barnabas.groups.streams.StreamsResult;
import io.barnabas.groups.streams.TopologyDescriptions;
import io.barnabas.groups.topology.Topology;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ErrorMessages;
import io.barnabas.metadata.Features;
import io.barnabas.net.Call;
import io.barnabas.world.Threads;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;

/**
 * StreamsGroupHeartbeat, versions 0 and 1: a thread of Kafka Streams joins its group with the
 * application's topology (KIP-1071), reports its tasks, learns its assignment, or leaves. Responds
 * when the decision is replicated. Version 1 has the acceptable lag of a warm-up task. It also lets
 * a broker ask for a description of the topology. Each member that joins is asked, because an
 * application can change its processors and keep its topics.
 */
final class StreamsGroupHeartbeatHandler extends Handler<StreamsGroupHeartbeatRequestData> {
  private static final int FIRST_WITH_DESCRIPTION = 1;

  private final Threads threads;
  private final Supplier<ClusterImage> images;
  private final Groups groups;
  private final StreamsTopics topics;

  StreamsGroupHeartbeatHandler(
      Threads threads, Supplier<ClusterImage> images, InternalClient client, Groups groups) {
    super(ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, 1);
    this.threads = threads;
    this.images = images;
    this.groups = groups;
    topics = new StreamsTopics(client);
  }

  @Override
  public void handle(StreamsGroupHeartbeatRequestData request, Call call) {
    GroupCommand command;
    try {
      command = validateAndBuildCommand(request, call);
    } catch (ApiException e) {
      call.respond(
          StreamsResult.refusal(Errors.forException(e), ErrorMessages.messageOf(e)).response());
      return;
    }
    boolean asks =
        call.version() >= FIRST_WITH_DESCRIPTION
            && request.topology() != null
            && TopologyDescriptions.areStored(images.get());
    groups.<StreamsGroupHeartbeatResponseData>respond(
        call,
        Futures.forAccessChecks(
                threads,
                call.access(),
                groups
                    .coordinator()
                    .<StreamsResult>submit(
                        request.groupId(), command, call.client().heapLimitKey()))
            .thenApply(result -> topics.createMissingTopics(request.groupId(), result, call)),
        response -> response.setTopologyDescriptionRequired(asks && runsTopology(response)),
        error -> StreamsResult.refusal(error, error.message()).response());
  }

  /**
   * Returns whether a heartbeat response shows that the member is in the group and that its
   * topology is not stale.
   */
  private static boolean runsTopology(StreamsGroupHeartbeatResponseData response) {
    return response.errorCode() == Errors.NONE.code()
        && response.status().stream()
            .noneMatch(it -> it.statusCode() == Status.STALE_TOPOLOGY.code());
  }

  /**
   * Validates and authorizes a streams heartbeat, and builds its coordinator command. All checks
   * that need no group state are made on the caller's thread, to relieve the coordinator's thread.
   */
  private GroupCommand validateAndBuildCommand(
      StreamsGroupHeartbeatRequestData request, Call call) {
    if (!images.get().features().containsKey(Features.STREAMS_VERSION)) {
      throw new UnsupportedVersionException("The cluster's streams.version is 0.");
    }
    if (!AccessChecks.allowsGroup(call, AclOperation.READ, request.groupId())) {
      throw Errors.GROUP_AUTHORIZATION_FAILED.exception();
    }
    StreamsChecks.checkSize(request);
    Optional<Topology> topology = Optional.ofNullable(request.topology()).map(Topology::of);
    if (!AccessChecks.allowsDescribingAll(
        call.access(), topology.stream().flatMap(it -> it.topics().stream()))) {
      throw Errors.TOPIC_AUTHORIZATION_FAILED.exception();
    }
    StreamsChecks.check(request);
    return new GroupCommand.StreamsHeartbeat(request, topology, Groups.client(call));
  }
}
