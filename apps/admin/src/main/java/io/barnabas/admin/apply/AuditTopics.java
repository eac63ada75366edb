package io.barnabas.admin.apply;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.Brokers;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Finds the audit topic, which is never drift. Clients see it as an ordinary topic, so only the
 * brokers' settings tell which one it is.
 */
final class AuditTopics {
  private static final String SETTING = "barnabas.audit.topic";
  private static final int LIMIT_MS = 10_000;

  private AuditTopics() {}

  /**
   * Returns the topics that any reachable broker names. If that is unknown, a plan that prunes is
   * refused, and any other gets a warning.
   */
  static Set<String> find(Draft draft) {
    if (!draft.mayOnCluster(AclOperation.DESCRIBE_CONFIGS)) {
      return unknown(draft, "For that, you need the operation describe-configs on the cluster.");
    }
    List<ConfigResource> brokers =
        Brokers.unfenced(draft.admin()).stream()
            .map(id -> new ConfigResource(ConfigResource.Type.BROKER, id.toString()))
            .toList();
    var options = new DescribeConfigsOptions().timeoutMs(LIMIT_MS);
    var settings = draft.admin().describeConfigs(brokers, options).values();
    Set<String> topics = new HashSet<>();
    int unreachable = 0;
    for (ConfigResource broker : brokers) {
      try {
        Optional.ofNullable(Blocking.await(settings, broker).get(SETTING))
            .map(ConfigEntry::value)
            .ifPresent(topics::add);
      } catch (RetriableException _) {
        unreachable++;
      }
    }
    return unreachable < brokers.size()
        ? topics
        : unknown(draft, "No broker shows its settings. See 'barnabas cluster status'.");
  }

  private static Set<String> unknown(Draft draft, String reason) {
    draft.cannotTellDrift(
        "It is unknown whether an undeclared topic is the audit topic. " + reason);
    return Set.of();
  }
}
