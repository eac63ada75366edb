package io.barnabas.mirror;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.control.Controller;
import io.barnabas.control.FutureFailures;
import io.barnabas.coordinator.ClientRegex;
import io.barnabas.metadata.Mirror;
import io.barnabas.metadata.MirrorSource;
import io.barnabas.mirror.commands.ApplyMirrorRequest;
import io.barnabas.mirror.commands.MirrorRequest;
import io.barnabas.mirror.source.SourceResources;
import io.barnabas.net.Call;
import io.barnabas.world.World;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** Carries out a {@link MirrorRequest}. */
final class MirrorRequestHandler extends Handler<AlterPartitionReassignmentsRequestData> {
  private final World world;
  private final Controller controller;
  private final SourceResources sources;

  MirrorRequestHandler(World world, Controller controller, SourceResources sources) {
    super(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, 0, 1);
    this.world = world;
    this.controller = controller;
    this.sources = sources;
  }

  @Override
  public void handle(AlterPartitionReassignmentsRequestData request, Call call) {
    MirrorRequest asked;
    try {
      asked = MirrorRequest.in(request).orElseThrow();
      check(asked);
    } catch (ApiException e) {
      call.respond(response(e));
      return;
    }
    int timeoutMs = request.timeoutMs();
    Futures.respond(
        call,
        Futures.within(
                world, timeoutMs, controller.submit(new ApplyMirrorRequest(asked), timeoutMs))
            .handle((_, failure) -> response(failure)));
  }

  private void check(MirrorRequest request) {
    if (request instanceof MirrorRequest.Create(Mirror mirror)) {
      check(mirror.source().bootstrapServers(), mirror.source().settings(), mirror.topics());
    } else if (request instanceof MirrorRequest.Update update) {
      // The parts are validated independently, so any valid value can stand in for an unchanged
      // one. Only references depend on the address.
      Optional<Mirror> present = controller.image().mirrors().mirror(update.name());
      check(
          update
              .bootstrapServers()
              .or(() -> present.map(it -> it.source().bootstrapServers()))
              .orElse("unchanged:1"),
          update.settings().orElse(Map.of()),
          update.topics().orElse(Mirror.ALL_TOPICS));
    }
  }

  /**
   * Validates a source's address, its client settings and the pattern of topics, without opening a
   * connection.
   */
  private void check(String servers, Map<String, String> settings, String topics) {
    sources.check(new MirrorSource(servers, settings));
    var _ = ClientRegex.compile("The pattern of topics", topics);
  }

  private static AlterPartitionReassignmentsResponseData response(@Nullable Throwable failure) {
    var response = new AlterPartitionReassignmentsResponseData().setErrorMessage(null);
    if (failure == null) {
      return response;
    }
    return response
        .setErrorCode(FutureFailures.error(failure).code())
        .setErrorMessage(FutureFailures.message(failure));
  }
}
