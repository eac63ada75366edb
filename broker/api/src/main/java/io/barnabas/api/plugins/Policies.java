package io.barnabas.api.plugins;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.jspecify.annotations.Nullable;

/**
 * The policy plug-ins of a controller. They run on their own threads, so the controller never waits
 * for them.
 *
 * @param isExemptTopic tests whether a topic with this name is created without asking the policies
 */
public record Policies(
    Optional<Policy<CreateTopicPolicy.RequestMetadata>> ofTopics,
    Optional<Policy<AlterConfigPolicy.RequestMetadata>> ofConfigs,
    Predicate<String> isExemptTopic) {
  /** One policy plug-in. Thread-safe. */
  @FunctionalInterface
  public interface Policy<M> {
    /**
     * Returns the error for the client, or NONE if the policy allows the change. The future never
     * fails.
     */
    CompletableFuture<ApiError> check(M change);
  }

  /**
   * Asks the config policy about the altered settings of a resource, in which null means deleted.
   */
  public CompletableFuture<ApiError> checkConfigs(
      ConfigResource resource, Map<String, @Nullable String> altered) {
    return ofConfigs
        .map(policy ->
            policy.check(new AlterConfigPolicy.RequestMetadata(resource, new TreeMap<>(altered))))
        .orElse(CompletableFuture.completedFuture(ApiError.NONE));
  }

  /**
   * Checks several changes one after the other, so that one request cannot fill a policy's queue.
   * Returns the errors of those that are refused.
   */
  public static <K> CompletableFuture<Map<K, ApiError>> findRefusals(
      Collection<K> changes, Function<K, CompletableFuture<ApiError>> check) {
    CompletableFuture<Map<K, ApiError>> refusals =
        CompletableFuture.completedFuture(new HashMap<>());
    for (K change : changes) {
      refusals =
          refusals.thenCompose(found ->
              check
                  .apply(change)
                  .thenApply(error -> {
                    if (error.isFailure()) {
                      found.put(change, error);
                    }
                    return found;
                  }));
    }
    return refusals;
  }
}
