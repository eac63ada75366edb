package io.barnabas.admin.explain.topic;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.transactions.HeldUpPartition;
import io.barnabas.admin.transactions.TransactionSummary;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.clients.ClientKey;
import io.barnabas.reports.clients.ClientReport;
import io.barnabas.reports.clients.ClientsReport;
import io.barnabas.reports.clients.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Builds the findings about a topic that clients cause: refused writes and long open transactions.
 * Other commands give the details.
 */
public final class ClientFindings {
  /** A transaction that is open for longer is worth a note. */
  public static final long LONG_TRANSACTION_MS = Duration.ofSeconds(10).toMillis();

  /**
   * A transaction that is open for longer than this causes a warning. It is the default of
   * transaction.timeout.ms.
   */
  private static final long TOO_LONG_TRANSACTION_MS = Duration.ofMinutes(1).toMillis();

  private static final long RECENT_MS = Duration.ofMinutes(1).toMillis();

  /** Refused writes are a warning for this long after the last refusal, and then only a note. */
  private static final long ONGOING_MS = Duration.ofSeconds(15).toMillis();

  private static final int MAX_FINDINGS = 3;
  private static final int MAX_NAMED_CLIENTS = 10;

  /**
   * The Produce errors that are not reported, because every leader election causes them and
   * producers retry at once.
   */
  private static final Set<String> ROUTINE =
      Set.of(
          "NOT_LEADER_OR_FOLLOWER",
          "LEADER_NOT_AVAILABLE",
          "FENCED_LEADER_EPOCH",
          "UNKNOWN_TOPIC_OR_PARTITION",
          "UNKNOWN_TOPIC_ID",
          "CONCURRENT_TRANSACTIONS",
          "OUT_OF_ORDER_SEQUENCE_NUMBER");

  /**
   * The Produce errors that a restart or a fault of a node causes, and after which producers retry.
   * The cluster's own findings report such a fault for as long as it lasts.
   */
  private static final Set<String> CAUSED_BY_CLUSTER =
      Set.of(
          "NOT_ENOUGH_REPLICAS",
          "NOT_ENOUGH_REPLICAS_AFTER_APPEND",
          "REQUEST_TIMED_OUT",
          "KAFKA_STORAGE_ERROR");

  private record Refused(ClientKey client, Refusal refusal, long ageMs) {
    String detail() {
      return "'%s' (%s at %s), last %s ago.%s"
          .formatted(
              client.clientId(),
              client.principal(),
              client.host(),
              Amounts.duration(ageMs),
              refusal.message().map(it -> " " + ErrorMessages.sentence(it)).orElse(""));
    }
  }

  private ClientFindings() {}

  /**
   * Returns the refused writes of all topics, for the explanation of the cluster. Records that were
   * stored, and refusals whose cause has a finding of its own, are only notes there.
   */
  public static List<Finding> refusedWritesOfCluster(Responses<ClientsReport> responses) {
    // A schema check that cannot reach its registry also responds with NOT_ENOUGH_REPLICAS.
    Predicate<Refusal> isNote =
        it ->
            it.error().equals(Refusal.ONLY_COUNTED)
                || (CAUSED_BY_CLUSTER.contains(it.error()) && !it.isOfSchemaCheck());
    List<Finding> findings = new ArrayList<>(refusedWrites(responses, isNote.negate()));
    refusedWrites(responses, isNote).forEach(it -> findings.add(it.withSeverity(Severity.NOTE)));
    return findings;
  }

  /** The writes that were refused in the last minute, by error, the latest first. */
  static List<Finding> refusedWrites(
      Responses<ClientsReport> responses, Predicate<Refusal> concerns) {
    List<Refused> all = new ArrayList<>();
    for (ClientsReport report : responses.byNode().values()) {
      for (ClientReport client : report.clients()) {
        client.refusals().stream()
            .filter(each -> each.api().equals("Produce") && !ROUTINE.contains(each.error()))
            .filter(each -> report.timeMs() - each.lastMs() < RECENT_MS)
            .filter(concerns)
            .forEach(
                each -> all.add(new Refused(client.key(), each, report.timeMs() - each.lastMs())));
      }
    }
    all.sort(Comparator.comparingLong((Refused each) -> each.refusal().lastMs()).reversed());
    Map<String, List<Refused>> byError = new LinkedHashMap<>();
    all.forEach(
        it -> byError.computeIfAbsent(it.refusal().error(), _ -> new ArrayList<>()).add(it));
    return byError.values().stream()
        .limit(MAX_FINDINGS)
        .map(ClientFindings::refusedWritesFinding)
        .toList();
  }

  private static Finding refusedWritesFinding(List<Refused> alike) {
    Refused latest = alike.getFirst();
    Map<ClientKey, Refused> byClient = new LinkedHashMap<>();
    alike.forEach(each -> byClient.putIfAbsent(each.client(), each));
    int others = byClient.size() - 1;
    boolean isStored = latest.refusal().error().equals(Refusal.ONLY_COUNTED);
    Finding finding =
        Finding.of(
                isStored ? TopicCause.WRONG_SCHEMA_STORED : TopicCause.WRITES_REFUSED,
                "Writes of the client '%s'%s were %s%s, last %s ago."
                    .formatted(
                        latest.client().clientId(),
                        latest.refusal().topic().map(topic -> " to " + topic).orElse(""),
                        isStored
                            ? "stored without a fitting schema ID"
                            : "refused with " + latest.refusal().error(),
                        others == 0
                            ? ""
                            : ", as were those of " + Amounts.count(others, "other client"),
                        Amounts.duration(latest.ageMs())))
            .withSeverity(latest.ageMs() < ONGOING_MS ? Severity.WARNING : Severity.NOTE)
            .since(alike.stream().mapToLong(each -> each.refusal().firstMs()).min())
            .details(others == 0 ? List.of() : describeClients(byClient.values()))
            .step("See the client.", ShellCommand.of("explain client", latest.client().clientId()));
    return latest
        .refusal()
        .message()
        .map(ErrorMessages::sentence)
        .map(finding::because)
        .orElse(finding);
  }

  private static List<String> describeClients(Collection<Refused> clients) {
    List<String> lines = new ArrayList<>();
    clients.stream().limit(MAX_NAMED_CLIENTS).map(Refused::detail).forEach(lines::add);
    if (clients.size() > lines.size()) {
      lines.add("And %s.".formatted(Amounts.count(clients.size() - lines.size(), "more client")));
    }
    return lines;
  }

  /**
   * Returns findings about the transactions that have held up read_committed consumers for more
   * than ten seconds.
   */
  static List<Finding> openTransactions(List<TransactionSummary> transactions) {
    return transactions.stream()
        .filter(each -> each.openForMs().orElse(0) > LONG_TRANSACTION_MS)
        .limit(MAX_FINDINGS)
        .map(ClientFindings::openTransactionFinding)
        .toList();
  }

  private static Finding openTransactionFinding(TransactionSummary transaction) {
    List<HeldUpPartition> held = transaction.holdsUp();
    Finding finding =
        Finding.of(
                TopicCause.OPEN_TRANSACTION,
                "Consumers with read_committed cannot read %s at the end of %s."
                    .formatted(
                        Amounts.count(
                            held.stream().mapToLong(HeldUpPartition::records).sum(), "record"),
                        new PartitionNames(held.stream().map(HeldUpPartition::id).toList())))
            .since(transaction.sinceMs());
    boolean isTooLong = transaction.openForMs().orElse(0) > TOO_LONG_TRANSACTION_MS;
    Finding rated = finding.withSeverity(isTooLong ? Severity.WARNING : Severity.NOTE);
    return transaction
        .transaction()
        .map(id ->
            rated
                .because("The transaction '%s' is open.".formatted(id))
                .step(
                    "If its producer is gone, abort it.",
                    ShellCommand.of("transactions abort", id)))
        .orElseGet(() ->
            rated
                .because(
                    ("The producer %s has an open transaction. It hangs, this user may not"
                            + " describe its transactional id, or a coordinator does not respond.")
                        .formatted(transaction.producer()))
                .step("See the transactions.", ShellCommand.of("transactions list")));
  }
}
