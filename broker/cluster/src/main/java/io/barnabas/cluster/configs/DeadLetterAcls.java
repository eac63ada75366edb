package io.barnabas.cluster.configs;

import io.barnabas.cluster.configs.AlteredConfigs.Response;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.settings.ShareGroupSettings;
import io.barnabas.net.Access;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Checks the extra ACLs that a client needs to change a share group's dead letter settings. Brokers
 * write dead letters with their own permissions, so the client must itself be allowed to read the
 * group's records and to write to the dead letter topic. A change that keeps a value, or that
 * exposes fewer records, needs no extra ACL.
 *
 * @param topicsOfGroup asks a share group's coordinator for the topics that the group reads
 */
record DeadLetterAcls(
    ClusterImage image,
    Access access,
    Function<String, CompletableFuture<Set<String>>> topicsOfGroup) {

  /**
   * Returns an error response for each group whose dead letter settings the client may not change.
   * The future never completes exceptionally.
   *
   * @param replacesAll whether a setting that the request omits returns to its default
   */
  CompletableFuture<List<Response>> refusals(List<AlteredConfigs> asked, boolean replacesAll) {
    List<Response> refusals = new ArrayList<>();
    // The groups are checked one after the other, so one request cannot flood the coordinators.
    CompletableFuture<Void> checked = CompletableFuture.completedFuture(null);
    for (AlteredConfigs one : asked) {
      if (one.resource().type() == ConfigResource.Type.GROUP) {
        checked =
            checked
                .thenCompose(_ -> check(one, replacesAll))
                .thenAccept(refusal -> refusal.ifPresent(refusals::add));
      }
    }
    return checked.thenApply(_ -> refusals);
  }

  private CompletableFuture<Optional<Response>> check(AlteredConfigs group, boolean replacesAll) {
    Map<String, String> before = image.configsOf(group.resource());
    Map<String, String> after = new HashMap<>(replacesAll ? Map.of() : before);
    // None of these settings is a list, so the controller refuses to append to them.
    for (var op : group.ops()) {
      if (op.type() == OpType.DELETE.id()) {
        after.remove(op.name());
      } else {
        op.value().ifPresent(value -> after.put(op.name(), value));
      }
    }
    String target = ShareGroupSettings.deadLetterTopic(after);
    boolean isNewTarget = !target.equals(ShareGroupSettings.deadLetterTopic(before));
    if (target.isEmpty() || !(isNewTarget || exposesMoreRecords(before, after))) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    if (!access.allows(AclOperation.READ, ResourceType.GROUP, group.name())) {
      return CompletableFuture.completedFuture(
          refusal(
              group,
              Errors.GROUP_AUTHORIZATION_FAILED,
              "Dead letters expose the group's records, so this change needs READ on the group."));
    }
    if (isNewTarget && !access.allows(AclOperation.WRITE, ResourceType.TOPIC, target)) {
      return CompletableFuture.completedFuture(
          refusal(
              group,
              Errors.TOPIC_AUTHORIZATION_FAILED,
              "Naming a dead letter topic needs WRITE on that topic."));
    }
    return checkReadOnSourceTopics(group);
  }

  private CompletableFuture<Optional<Response>> checkReadOnSourceTopics(AlteredConfigs group) {
    if (image.topicIds().keySet().stream()
        .allMatch(topic -> access.wouldAllow(AclOperation.READ, ResourceType.TOPIC, topic))) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return topicsOfGroup
        .apply(group.name())
        .handle((topics, failure) -> {
          if (failure != null) {
            return refusal(
                group,
                Errors.COORDINATOR_NOT_AVAILABLE,
                "The group's topics, on which this change needs READ, cannot be listed now. Try"
                    + " again.");
          }
          return topics.stream()
                  .allMatch(it -> access.allows(AclOperation.READ, ResourceType.TOPIC, it))
              ? Optional.empty()
              : refusal(
                  group,
                  Errors.TOPIC_AUTHORIZATION_FAILED,
                  "Dead letters expose the group's records, so this change needs READ on all"
                      + " topics that the group reads.");
        });
  }

  /**
   * Returns whether the new settings put more data into the dead letter topic: they turn on the
   * copying of records, or set or shorten the time to live. A time to live turns records into dead
   * letters although no consumer has rejected them.
   */
  private static boolean exposesMoreRecords(Map<String, String> before, Map<String, String> after) {
    return (isRecordCopyEnabled(after) && !isRecordCopyEnabled(before))
        || (!ttl(after).equals(ttl(before)) && !isLonger(ttl(after), ttl(before)));
  }

  private static boolean isRecordCopyEnabled(Map<String, String> own) {
    return Boolean.parseBoolean(own.getOrDefault(ShareGroupSettings.COPY_RECORD, "").trim());
  }

  private static String ttl(Map<String, String> own) {
    return own.getOrDefault(ShareGroupSettings.TTL_MS, "0").trim();
  }

  /**
   * Returns whether {@code ttlMs} is a longer time to live than {@code thanMs}, where zero means
   * that records never expire. Returns false for values that are not plain digits, so that the ACLs
   * are checked.
   */
  private static boolean isLonger(String ttlMs, String thanMs) {
    String positive = "[1-9][0-9]{0,17}";
    return ttlMs.equals("0")
        || (ttlMs.matches(positive)
            && thanMs.matches(positive)
            && Long.parseLong(ttlMs) > Long.parseLong(thanMs));
  }

  private static Optional<Response> refusal(AlteredConfigs group, Errors error, String message) {
    return Optional.of(new Response(group.type(), group.name(), error, message));
  }
}
