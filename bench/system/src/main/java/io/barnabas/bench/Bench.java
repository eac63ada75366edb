package io.barnabas.bench;

import io.barnabas.bench.cluster.FailoverMeasure;
import io.barnabas.bench.cluster.GroupsMeasure;
import io.barnabas.bench.mirror.MirrorMeasure;
import io.barnabas.bench.node.ManyPartitionsMeasure;
import io.barnabas.bench.node.StartMeasure;
import io.barnabas.bench.queues.QueueMeasure;
import io.barnabas.bench.scale.ScaleMeasure;
import io.barnabas.bench.schemas.RegistryMeasure;
import io.barnabas.bench.schemas.ValidationMeasure;
import io.barnabas.bench.steady.JavaProducerMeasure;
import io.barnabas.bench.steady.Load;
import io.barnabas.bench.steady.LoadsMeasure;
import io.barnabas.bench.steady.Overload;
import io.barnabas.bench.steady.OverloadMeasure;
import io.barnabas.bench.steady.ReplicationMeasure;
import io.barnabas.bench.tiering.TieringMeasure;
import io.barnabas.bench.transactions.TransactionMeasure;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.Fault;
import io.barnabas.bench.trial.Measure;
import io.barnabas.bench.trial.Results;
import io.barnabas.bench.trial.Sizes;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.Directories;
import io.barnabas.harness.Launchers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Starts brokers in turn, measures them, and writes a table of values and ratios. */
@Command(
    name = "bench/run",
    sortOptions = false,
    description = "Measures Barnabas against Apache Kafka on this machine.")
public final class Bench implements Runnable {

  @SuppressWarnings("unused") // The parser acts on it.
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  private boolean help;

  @Option(
      names = "--contenders",
      split = ",",
      defaultValue = "KAFKA,KAFKA_SHORT_SESSION,KAFKA_TUNED,BARNABAS",
      description = "The contenders, in turn: ${COMPLETION-CANDIDATES}.")
  private List<Contender> contenders = List.of();

  @Option(
      names = "--baseline",
      paramLabel = "LAUNCHER",
      description = "The ./barnabas of another build, for the contender BASELINE.")
  private Optional<Path> baseline = Optional.empty();

  @Option(
      names = "--measures",
      split = ",",
      completionCandidates = MeasureNames.class,
      description =
          "What to measure: ${COMPLETION-CANDIDATES}. By default all but scale; tiering needs"
              + " SeaweedFS's weed on the PATH.")
  private List<String> measures = List.of();

  @Option(
      names = "--faults",
      split = ",",
      defaultValue = "KILL,PAUSE,DISK,NETWORK,STOP,KILL_CONTROLLER,STOP_CONTROLLER",
      description = "What failover does to leaders: ${COMPLETION-CANDIDATES}.")
  private List<Fault> faults = List.of();

  @Option(
      names = "--loads",
      split = ",",
      description = "The loads of loads and java-loads: ${COMPLETION-CANDIDATES}. By default all.")
  private List<Load> loads = List.of(Load.values());

  @Option(names = "--rate-percent", description = "Their fixed rate, % of the slowest contender's.")
  private int ratePercent = 50;

  @Option(names = "--load-seconds", description = "Length of each run on warm brokers, seconds.")
  private int loadSeconds;

  @Option(names = "--warm-up-seconds", description = "Limit of each load's warm-up, seconds.")
  private int warmUpSeconds;

  @Option(names = "--repetitions", description = "Turns of each contender at each measure.")
  private int repetitions;

  @Option(names = "--quick", description = "One turn with little data: a few minutes in all.")
  private boolean quick;

  @Option(names = "--raw-mib", description = "Data of a raw client's load, MiB.")
  private int rawMiB;

  @Option(names = "--tool-mib", description = "Data of a load by Kafka's client, MiB.")
  private int toolMiB;

  @Option(
      names = "--many-partitions",
      description = "Most partitions of many-partitions and scale. schemas stores as many schemas.")
  private int manyPartitions;

  @Option(
      names = "--transaction-seconds",
      description = "Length of each load of transactions, seconds.")
  private int transactionSeconds;

  @Option(names = "--queue-seconds", description = "Length of each load of queues, seconds.")
  private int queueSeconds;

  @Option(names = "--output", hidden = true, required = true)
  private Path output = Path.of("");

  @Option(names = "--launcher", hidden = true, required = true)
  private Path launcher = Path.of("");

  /** For the help. */
  static final class MeasureNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return new Bench().all().stream().map(Measure::name).iterator();
    }
  }

  /** See {@code --help}. */
  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new Bench()).setCaseInsensitiveEnumValuesAllowed(true).execute(arguments));
  }

  @Override
  public void run() {
    try {
      Files.createDirectories(output);
      Results results = new Results(contenders);
      List<Measure> chosen = chosen();
      prepareLaunchers();
      int turns = repetitions > 0 ? repetitions : quick ? 1 : 3;
      for (Measure measure : chosen) {
        take(measure, turns, results);
      }
      System.out.print(results.markdown());
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private List<Measure> chosen() {
    Map<String, Measure> all = all().stream().collect(Collectors.toMap(Measure::name, m -> m));
    for (String name : measures) {
      if (!all.containsKey(name)) {
        throw new IllegalArgumentException("no such measure: " + name);
      }
    }
    return all().stream()
        .filter(m -> measures.isEmpty() ? m.isTakenUnasked() : measures.contains(m.name()))
        .toList();
  }

  /** Has the launchers build their code and make their AOT caches before the clock runs. */
  private void prepareLaunchers() throws IOException, InterruptedException {
    if (contenders.contains(Contender.BASELINE) != baseline.isPresent()) {
      throw new IllegalArgumentException("--baseline and the contender BASELINE need each other");
    }
    Launchers.prepare(launcher);
    if (baseline.isPresent()) {
      Launchers.prepare(baseline.get());
    }
  }

  private Sizes sizes() {
    Sizes usual = quick ? Sizes.QUICK : Sizes.FULL;
    return new Sizes(
        rawMiB > 0 ? rawMiB : usual.rawMiB(),
        toolMiB > 0 ? toolMiB : usual.toolMiB(),
        usual.fixedRateSeconds(),
        usual.idleSeconds(),
        manyPartitions > 0 ? manyPartitions : usual.veryManyPartitions(),
        usual.steadySeconds(),
        usual.faultLimitSeconds(),
        transactionSeconds > 0 ? transactionSeconds : usual.transactionSeconds(),
        usual.countedWords(),
        queueSeconds > 0 ? queueSeconds : usual.queueSeconds(),
        usual.minuteSeconds(),
        warmUpSeconds > 0 ? warmUpSeconds : usual.warmUpSeconds(),
        loadSeconds > 0 ? loadSeconds : usual.loadSeconds());
  }

  private void take(Measure measure, int turns, Results results) throws Exception {
    List<ContenderTurn> all = new ArrayList<>();
    for (Contender contender : contenders) {
      if (measure.concerns(contender)) {
        Path program = contender == Contender.BASELINE ? baseline.orElseThrow() : launcher;
        ContenderTurn turn =
            new ContenderTurn(
                contender, sizes(), faults, results, ClassPaths.ofBuild(), program, output);
        Directories.delete(turn.directory());
        all.add(turn);
      }
    }
    measure.takeAll(all, turns);
    for (ContenderTurn turn : all) {
      turn.saveResults();
      Directories.delete(turn.directory());
    }
  }

  /** All there are, in the order of the table. */
  List<Measure> all() {
    return List.of(
        new LoadsMeasure(/* usesJavaClients= */ false, loads, ratePercent),
        new LoadsMeasure(/* usesJavaClients= */ true, loads, ratePercent),
        new JavaProducerMeasure(),
        new ReplicationMeasure(),
        new OverloadMeasure(Overload.LOOPS),
        new OverloadMeasure(Overload.WRITERS),
        new OverloadMeasure(Overload.BOTH),
        new ManyPartitionsMeasure(),
        new ScaleMeasure(),
        new StartMeasure(),
        new FailoverMeasure(),
        new GroupsMeasure(),
        TransactionMeasure.ofLoads("transactions", /* isCluster= */ false),
        TransactionMeasure.ofLoads("cluster-transactions", /* isCluster= */ true),
        QueueMeasure.create(),
        new MirrorMeasure(),
        new TieringMeasure(),
        new RegistryMeasure(),
        new ValidationMeasure());
  }
}
