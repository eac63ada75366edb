package io.barnabas.admin.explain.client;

import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.reports.clients.ClientReport;
import io.barnabas.reports.clients.Refusal;
import io.barnabas.reports.clients.TopicTraffic;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides which of a client's refused requests are a current problem. {@link RefusalTexts} supplies
 * the wording.
 */
final class RefusalFindings {
  private static final int MAX_FINDINGS = 10;
  private static final int MAX_DETAILS = 5;

  /**
   * A client retries a refused request within this time, so only requests after it show that the
   * refusals have ended.
   */
  private static final long RETRY_MS = 5_000;

  /**
   * How long a client must go on without another refusal before the refusal counts as resolved.
   * librdkafka waits up to ten seconds between two attempts.
   */
  private static final long MAX_BACKOFF_MS = 15_000;

  /**
   * Refusals that last less than this count as transient, like those during an election or the
   * creation of a topic.
   */
  private static final long TRANSIENT_MS = 5_000;

  private RefusalFindings() {}

  private record OnNode(ClientOnNode client, Refusal refusal, Errors error) {
    static OnNode of(ClientOnNode client, Refusal refusal) {
      Errors error =
          Arrays.stream(Errors.values())
              .filter(each -> each.name().equals(refusal.error()))
              .findFirst()
              .orElse(Errors.UNKNOWN_SERVER_ERROR);
      return new OnNode(client, refusal, error);
    }

    Finding describe() {
      return RefusalTexts.describe(client, refusal, error);
    }

    boolean isLasting() {
      return refusal.count() > 2 && refusal.lastMs() - refusal.firstMs() >= TRANSIENT_MS;
    }

    String detail() {
      return "%s: %s got %s %s, last %s."
          .formatted(
              client.describeNodeAndHost(),
              refusal.api(),
              refusal.error(),
              ClientOnNode.formatOccurrences(refusal.count()),
              client.ago(refusal.lastMs()));
    }
  }

  /**
   * Returns one finding about refused requests for each error, resource and principal, the most
   * severe first.
   */
  static List<Finding> of(List<ClientOnNode> seen) {
    return seen.stream()
        .flatMap(client -> client.report().refusals().stream().map(each -> OnNode.of(client, each)))
        .filter(each -> !isRoutine(each))
        .sorted(Comparator.comparingLong((OnNode each) -> each.refusal().lastMs()).reversed())
        .collect(
            Collectors.groupingBy(
                each ->
                    List.of(
                        each.error(), each.refusal().resource(), each.client().key().principal()),
                LinkedHashMap::new,
                Collectors.toList()))
        .values()
        .stream()
        .map(same -> finding(same, seen))
        .sorted(Comparator.comparing(Finding::severity))
        .limit(MAX_FINDINGS)
        .toList();
  }

  /**
   * Returns whether a refusal is a brief, retriable error that healthy clients also get, and
   * overcome by refreshing their metadata.
   */
  private static boolean isRoutine(OnNode each) {
    Finding finding = each.describe();
    return each.error().exception() instanceof RetriableException
        && !each.isLasting()
        && Stream.of(ClientCause.UNKNOWN_TOPIC, ClientCause.NO_LEADER, ClientCause.REQUEST_REFUSED)
            .anyMatch(finding::is);
  }

  private static Finding finding(List<OnNode> same, List<ClientOnNode> seen) {
    OnNode newest = same.getFirst();
    Finding finding =
        newest
            .describe()
            .since(same.stream().mapToLong(each -> each.refusal().firstMs()).min())
            .details(same.stream().limit(MAX_DETAILS).map(OnNode::detail).toList());
    if (same.stream().noneMatch(each -> each.client().isRecent(each.refusal().lastMs()))) {
      return finding.withSeverity(Severity.NOTE);
    }
    // A later write does not bring back a record that was dropped.
    boolean isDropped =
        Stream.of(
                ClientCause.RECORD_TOO_LARGE, ClientCause.INVALID_RECORD, ClientCause.WRONG_SCHEMA)
            .anyMatch(finding::is);
    if (!isDropped && same.stream().limit(MAX_DETAILS).allMatch(each -> isResolved(each, seen))) {
      return finding.withSeverity(Severity.NOTE).details(List.of("Later requests have succeeded."));
    }
    return finding.is(ClientCause.REQUEST_REFUSED) && newest.isLasting()
        ? finding.withSeverity(Severity.WARNING)
        : finding;
  }

  /**
   * Returns whether a refusal is resolved: the client has since made requests on any node, for the
   * same topic if there is one, without being refused again.
   */
  private static boolean isResolved(OnNode each, List<ClientOnNode> seen) {
    Optional<String> topic = each.refusal().topic();
    String api = each.refusal().api();
    long afterMs = each.refusal().lastMs() + RETRY_MS;
    Stream<ClientReport> own =
        seen.stream()
            .filter(client -> client.key().equals(each.client().key()))
            .map(ClientOnNode::report);
    if (topic.isEmpty()) {
      return each.error().exception() instanceof RetriableException
          && own.anyMatch(
              client -> client.lastRequestMs() > each.refusal().lastMs() + MAX_BACKOFF_MS);
    }
    return own.anyMatch(client ->
        (!api.equals(ApiKeys.FETCH.name)
                && hasUsedTopicAfter(client.produced(), topic.get(), afterMs)
                && client.produceTimes().filter(t -> t.lastMs() > afterMs).isPresent())
            || (!api.equals(ApiKeys.PRODUCE.name)
                && hasUsedTopicAfter(client.fetched(), topic.get(), each.refusal().lastMs())
                && client.lastFetchMs().orElse(0) > afterMs));
  }

  private static boolean hasUsedTopicAfter(List<TopicTraffic> topics, String topic, long afterMs) {
    return topics.stream().anyMatch(each -> each.topic().equals(topic) && each.lastMs() > afterMs);
  }
}
