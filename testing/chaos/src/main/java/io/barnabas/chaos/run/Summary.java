package io.barnabas.chaos.run;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.check.Delivery;
import io.barnabas.chaos.check.Findings;
import io.barnabas.chaos.check.PartitionHistory;
import io.barnabas.chaos.check.QueueHistory;
import io.barnabas.chaos.check.Transaction;
import io.barnabas.chaos.clients.AckTimes;
import io.barnabas.chaos.clients.Part;
import io.barnabas.chaos.clients.Parts;
import io.barnabas.chaos.nemesis.FaultInterval;
import io.barnabas.chaos.plan.Fault;
import io.barnabas.chaos.secured.SecuredRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/** The figures of a run, as lines of Markdown tables. */
public final class Summary {
  /** The head of the table of {@link #transactions}. */
  static final List<String> TRANSACTIONS_HEAD =
      List.of("transactions", "of writers", "of transformers", "records");

  private final Outcome outcome;

  public Summary(Outcome outcome) {
    this.outcome = outcome;
  }

  /** One sentence: what was run. */
  String title() {
    RunPlan plan = outcome.plan();
    return String.format(
        Locale.ROOT,
        "%s, %s%s nodes, seed %s, %s s of faults%s%s",
        plan.broker(),
        plan.nodes(),
        secured().isPresent() ? " secured" : "",
        plan.seed(),
        plan.seconds(),
        outcome.features().isEmpty()
            ? (plan.transactions() ? ", with transactions" : "")
                + (plan.queues() ? ", with queues" : "")
            : ", with everything",
        plan.finalizesUpgrade() ? ", finalizing an upgrade half-way" : "");
  }

  private Optional<SecuredRun> secured() {
    return outcome.work().clients().secured();
  }

  /** One sentence: what came of it. */
  String verdict() {
    return outcome.work().findings().isClean()
        ? "No anomaly that the model forbids."
        : "There are anomalies that the model forbids.";
  }

  /** Name and value. */
  List<List<String>> figures() {
    List<List<String>> rows = new ArrayList<>(figuresOfLoad());
    secured()
        .map(SecuredRun::figures)
        .orElse(Map.of())
        .forEach((name, value) -> rows.add(List.of(name, number(value))));
    if (outcome.plan().queues()) {
      rows.add(ofQueues("deliveries to queue workers", queue -> queue.count(_ -> true)));
      rows.add(ofQueues("with a confirmed commit", queue -> queue.count(Delivery::confirmed)));
      for (String cause : List.of(QueueHistory.REJECTED, QueueHistory.DELIVERY_LIMIT)) {
        rows.add(ofQueues("dead letters, " + cause, queue -> queue.deadLetters(cause)));
      }
    }
    outcome.features().forEach((name, value) -> rows.add(List.of(name, number(value))));
    return rows;
  }

  private List<String> ofQueues(String name, ToLongFunction<QueueHistory> count) {
    return List.of(
        name,
        number(outcome.work().parts().all().stream().map(Part::queue).mapToLong(count).sum()));
  }

  private List<List<String>> figuresOfLoad() {
    Parts parts = outcome.work().parts();
    AckTimes acks = outcome.work().acks();
    return List.of(
        List.of("partitions", Integer.toString(parts.all().size())),
        List.of("records sent", number(parts.sum(PartitionHistory::sentCount))),
        List.of("acknowledged", number(parts.sum(PartitionHistory::acknowledgedCount))),
        List.of("in the final reading", number(parts.sum(PartitionHistory::finalCount))),
        List.of("producers, one after the other", number(outcome.work().producers().get())),
        List.of("faults", number(outcome.bars().size())),
        List.of(
            "of these refused",
            number(outcome.bars().stream().filter(FaultInterval::isRefused).count())),
        List.of(
            "longest time without any acknowledgement",
            number(acks.longestOfAll(outcome.beginMs(), outcome.endMs())) + " ms"),
        List.of(
            "longest in one partition",
            number(acks.longestOfAPartition(outcome.beginMs(), outcome.endMs())) + " ms"));
  }

  /** Kind, count, whether it is forbidden, what it means. */
  List<List<String>> anomalies() {
    Findings findings = outcome.work().findings();
    List<List<String>> rows = new ArrayList<>();
    for (AnomalyKind kind : AnomalyKind.values()) {
      if (!isLookedFor(kind) && findings.count(kind) == 0) {
        continue;
      }
      rows.add(
          List.of(
              kind.label(),
              number(findings.count(kind)),
              kind.isForbidden() ? "no" : "yes",
              kind.meaning()));
    }
    return rows;
  }

  private boolean isLookedFor(AnomalyKind kind) {
    return (!kind.needsSecurity() || secured().isPresent())
        && (!kind.needsTransactions() || outcome.plan().transactions())
        && (!kind.needsQueues() || outcome.plan().queues())
        && (kind != AnomalyKind.FALSE_VERDICT || !outcome.features().isEmpty());
  }

  /** For each way in which transactions ended: how many did, and with how many records. */
  List<List<String>> transactions() {
    List<List<String>> rows = new ArrayList<>();
    for (Transaction.End end : Transaction.End.values()) {
      List<Transaction> ended =
          outcome.transactions().stream().filter(each -> each.end() == end).toList();
      long transforming = ended.stream().filter(Transaction::transforms).count();
      rows.add(
          List.of(
              end.meaning(),
              number(ended.size() - transforming),
              number(transforming),
              number(ended.stream().mapToLong(each -> each.writes().size()).sum())));
    }
    return rows;
  }

  /** The first anomalies of each forbidden kind, in words. */
  List<String> told() {
    return outcome.work().findings().forbidden();
  }

  /** For each fault: how often, and the longest silences. */
  List<List<String>> gaps() {
    List<List<String>> rows = new ArrayList<>();
    for (Fault fault : outcome.plan().faults()) {
      List<FaultInterval> bars =
          outcome.bars().stream().filter(bar -> bar.step().fault() == fault).toList();
      if (!bars.isEmpty()) {
        rows.add(
            List.of(
                fault.label(),
                number(bars.size()),
                spread(bars.stream().mapToLong(this::gapOfAll)),
                spread(bars.stream().mapToLong(this::gapOfAPartition)),
                spread(bars.stream().mapToLong(bar -> bar.untilMs() - bar.toMs())),
                fault.meaning()));
      }
    }
    return rows;
  }

  /** The longest time without any acknowledgement in the round of a fault, milliseconds. */
  long gapOfAll(FaultInterval bar) {
    return outcome.work().acks().longestOfAll(bar.fromMs(), bar.untilMs());
  }

  /** The longest time without one in any one partition, milliseconds. */
  long gapOfAPartition(FaultInterval bar) {
    return outcome.work().acks().longestOfAPartition(bar.fromMs(), bar.untilMs());
  }

  private static String spread(LongStream values) {
    long[] sorted = values.sorted().toArray();
    return number(sorted[sorted.length / 2]) + " / " + number(sorted[sorted.length - 1]);
  }

  /** Errors that clients were told of, and how often. */
  List<List<String>> trouble() {
    return outcome.work().trouble().counts().entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .map(entry -> List.of(entry.getKey(), number(entry.getValue())))
        .toList();
  }

  private static String number(long value) {
    return String.format(Locale.ROOT, "%,d", value);
  }

  /** All of it for a terminal. */
  public String markdown() {
    StringBuilder text = new StringBuilder();
    text.append("# ").append(title()).append("\n\n").append(verdict()).append("\n\n");
    table(text, List.of("figure", "value"), figures());
    if (outcome.plan().transactions()) {
      table(text, TRANSACTIONS_HEAD, transactions());
    }
    table(text, List.of("anomaly", "count", "allowed", "meaning"), anomalies());
    told().forEach(line -> text.append("- ").append(line).append('\n'));
    text.append('\n');
    table(
        text,
        List.of("fault", "times", "all silent, ms", "a partition silent, ms", "well after, ms", ""),
        gaps());
    text.append("Median / greatest of each, within the fault's round.\n\n");
    table(text, List.of("clients were told", "times"), trouble());
    return text.toString();
  }

  private static void table(StringBuilder text, List<String> head, List<List<String>> rows) {
    line(text, head);
    line(text, head.stream().map(_ -> "---").toList());
    rows.forEach(row -> line(text, row));
    text.append('\n');
  }

  private static void line(StringBuilder text, List<String> cells) {
    text.append("| ").append(String.join(" | ", cells)).append(" |\n");
  }
}
