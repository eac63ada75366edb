package io.barnabas.cluster.configs;

import io.barnabas.api.Futures;
import io.barnabas.api.MetadataWriter;
import io.barnabas.api.plugins.Policies;
import io.barnabas.cluster.configs.AlteredConfigs.Response;
import io.barnabas.cluster.configs.alteration.AlterConfigs;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Change;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.ResourceResult;
import io.barnabas.control.FutureFailures;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.net.Call;
import io.barnabas.settings.LiveSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Submits the setting changes of AlterConfigs and IncrementalAlterConfigs to the controller, after
 * checking the client's ACLs.
 */
record ConfigWriter(
    Supplier<ClusterImage> images,
    MetadataWriter writer,
    LiveSettings settings,
    Function<String, CompletableFuture<Set<String>>> topicsOfGroup,
    Optional<Policies> policies) {
  /**
   * Makes the changes that the client may make, and responds when they are in effect on this node,
   * or after half of the default timeout.
   *
   * @param replacesAll whether a setting that is not named returns to its default
   */
  void alter(
      List<AlteredConfigs> resources,
      boolean replacesAll,
      boolean validateOnly,
      Call call,
      Function<List<Response>, ApiMessage> response) {
    List<Response> forbidden = new ArrayList<>();
    List<AlteredConfigs> allowed =
        AlteredConfigs.filterAuthorized(resources, call.access(), forbidden);
    Futures.respond(
        call,
        new DeadLetterAcls(
                images.get(),
                call.access(),
                group -> writer.forAccessChecks(call.access(), topicsOfGroup.apply(group)))
            .refusals(allowed, replacesAll)
            .thenCompose(refusals -> {
              forbidden.addAll(refusals);
              Set<String> groups =
                  refusals.stream().map(Response::name).collect(Collectors.toSet());
              List<AlteredConfigs> asked =
                  allowed.stream()
                      .filter(one ->
                          one.resource().type() != ConfigResource.Type.GROUP
                              || !groups.contains(one.name()))
                      .toList();
              return submit(asked, replacesAll, validateOnly);
            })
            .thenApply(others ->
                response.apply(Stream.concat(others.stream(), forbidden.stream()).toList())));
  }

  private CompletableFuture<List<Response>> submit(
      List<AlteredConfigs> asked, boolean replacesAll, boolean validateOnly) {
    var changes = asked.stream().map(AlteredConfigs::change).toList();
    var defaults = settings.topicDefaults(images.get());
    var ofBrokers = settings.atStart().catalog().ofBrokers();
    GroupBounds bounds = settings.atStart().part(GroupBounds.class);
    BiFunction<List<Change>, Boolean, Command<List<ResourceResult>>> commands =
        (some, onlyValidates) ->
            replacesAll
                ? new AlterConfigs(some, onlyValidates, defaults, ofBrokers, bounds)
                : new IncrementalAlterConfigs(some, onlyValidates, defaults, ofBrokers, bounds);
    CompletableFuture<List<ResourceResult>> decided =
        policies.isPresent() && policies.get().ofConfigs().isPresent()
            ? new ConfigPolicyCheck(policies.get(), writer, commands).submit(changes, validateOnly)
            : writer.submitAndReconcile(
                commands.apply(changes, validateOnly),
                validateOnly,
                ResourceResult::error,
                MetadataWriter.DEFAULT_TIMEOUT_MS);
    return decided.handle((results, failure) ->
        failure == null
            ? AlteredConfigs.responses(asked, results)
            : AlteredConfigs.responses(asked, FutureFailures.error(failure)));
  }
}
