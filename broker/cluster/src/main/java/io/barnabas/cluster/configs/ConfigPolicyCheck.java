package io.barnabas.cluster.configs;

import io.barnabas.api.MetadataWriter;
import io.barnabas.api.plugins.Policies;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Change;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Op;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.ResourceResult;
import io.barnabas.control.FutureFailures;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/**
 * Asks the config policy plug-in about changes of settings. The controller first evaluates the
 * request without changing anything, the policy then sees the altered values, and the controller
 * commits them only if they are still the same.
 *
 * @param commands creates the command that makes some changes, or only validates them if the second
 *     argument is true
 */
record ConfigPolicyCheck(
    Policies policies,
    MetadataWriter writer,
    BiFunction<List<Change>, Boolean, Command<List<ResourceResult>>> commands) {
  private static final int MAX_ATTEMPTS = 3;

  /**
   * The outcome of a request on one metadata image.
   *
   * @param altered for each valid resource, what the policy gets to see
   */
  private record Trial(
      List<ResourceResult> results, Map<ConfigResource, Map<String, @Nullable String>> altered) {}

  /** Another request has changed the same settings while the policy ran. */
  private static final class OutdatedException extends TimeoutException {
    OutdatedException() {
      super("The settings have changed while the policy checked them.");
    }
  }

  /** Makes the changes that the policy allows, and returns one result for each resource. */
  CompletableFuture<List<ResourceResult>> submit(List<Change> changes, boolean validateOnly) {
    return attempt(changes, validateOnly, MAX_ATTEMPTS);
  }

  private CompletableFuture<List<ResourceResult>> attempt(
      List<Change> changes, boolean validateOnly, int attempts) {
    return writer
        .submit((image, nowMs) -> new Decision<>(List.of(), evaluate(changes, image, nowMs)))
        .thenCompose(trial ->
            Policies.findRefusals(
                    trial.altered().keySet(),
                    each ->
                        policies.checkConfigs(
                            each, Objects.requireNonNull(trial.altered().get(each))))
                .thenCompose(
                    errors -> commit(changes, validateOnly, trial, refusals(trial, errors))))
        .exceptionallyCompose(failure ->
            attempts > 1 && FutureFailures.cause(failure) instanceof OutdatedException
                ? attempt(changes, validateOnly, attempts - 1)
                : CompletableFuture.failedFuture(failure));
  }

  private Trial evaluate(List<Change> changes, ClusterImage image, long nowMs) {
    Decision<List<ResourceResult>> decision = commands.apply(changes, false).decide(image, nowMs);
    Map<ConfigResource, Map<String, @Nullable String>> altered = new LinkedHashMap<>();
    decision.response().stream()
        .filter(each -> each.error() == Errors.NONE)
        .forEach(each -> altered.put(each.resource(), new HashMap<>()));
    for (MetadataRecord record : decision.records()) {
      if (record instanceof MetadataRecord.ConfigChanged(var resource, var name, var value)
          && altered.containsKey(resource)) {
        altered.get(resource).put(name, value.orElse(null));
      }
    }
    for (Change change : changes) {
      Map<String, @Nullable String> values = altered.get(change.resource());
      if (values != null) {
        keepAsKafka(change, image, values);
      }
    }
    return new Trial(decision.response(), altered);
  }

  /**
   * Limits the altered values to the settings that the request names. For brokers, Kafka also shows
   * the named settings that keep their value.
   */
  private static void keepAsKafka(
      Change change, ClusterImage image, Map<String, @Nullable String> values) {
    Set<String> named = change.ops().stream().map(Op::name).collect(Collectors.toSet());
    values.keySet().retainAll(named);
    if (change.resource().type() == ConfigResource.Type.BROKER) {
      named.stream()
          .filter(name -> !values.containsKey(name))
          .toList()
          .forEach(name -> values.put(name, image.configsOf(change.resource()).get(name)));
    }
  }

  /** Returns the results of the resources that are invalid, or that the policy has refused. */
  private static List<ResourceResult> refusals(Trial trial, Map<ConfigResource, ApiError> errors) {
    return trial.results().stream()
        .map(each ->
            Optional.ofNullable(errors.get(each.resource()))
                .map(error ->
                    new ResourceResult(
                        each.resource(), error.error(), Optional.ofNullable(error.message())))
                .orElse(each))
        .filter(each -> each.error() != Errors.NONE)
        .toList();
  }

  private CompletableFuture<List<ResourceResult>> commit(
      List<Change> changes, boolean validateOnly, Trial trial, List<ResourceResult> refused) {
    Set<ConfigResource> excluded =
        refused.stream().map(ResourceResult::resource).collect(Collectors.toSet());
    List<Change> allowed =
        changes.stream().filter(each -> !excluded.contains(each.resource())).toList();
    Command<List<ResourceResult>> ifUnchanged =
        (image, nowMs) -> {
          if (!trial
              .altered()
              .entrySet()
              .containsAll(evaluate(allowed, image, nowMs).altered().entrySet())) {
            throw new OutdatedException();
          }
          return commands.apply(allowed, validateOnly).decide(image, nowMs);
        };
    return writer
        .submitAndReconcile(
            ifUnchanged, validateOnly, ResourceResult::error, MetadataWriter.DEFAULT_TIMEOUT_MS)
        .thenApply(made -> Stream.concat(made.stream(), refused.stream()).toList());
  }
}
