package io.barnabas.chaos;

import io.barnabas.chaos.clients.QueueRun;
import io.barnabas.chaos.everything.Surroundings;
import io.barnabas.chaos.plan.Fault;
import io.barnabas.chaos.run.FaultRun;
import io.barnabas.chaos.run.Outcome;
import io.barnabas.chaos.run.Page;
import io.barnabas.chaos.run.RunPlan;
import io.barnabas.chaos.run.Summary;
import io.barnabas.chaos.scenario.Locations;
import io.barnabas.chaos.secured.SecuredSetup;
import io.barnabas.harness.Broker;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Directories;
import io.barnabas.harness.Launchers;
import io.barnabas.harness.SeaweedFs;
import io.barnabas.harness.faults.Disks;
import io.barnabas.harness.faults.Site;
import io.barnabas.harness.faults.StillShutDownException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line: a run with random faults, or one of the {@link Scenarios}. */
@Command(
    name = "testing/chaos/run",
    sortOptions = false,
    subcommands = Scenarios.class,
    description = "Runs a cluster under load, makes faults, and checks what clients saw.")
public final class Chaos implements Callable<Integer> {
  private static final int REPLICAS = 3;

  /** Bytes that a record takes on a disk, about, and as much again for indexes and the like. */
  private static final long BYTES_PER_RECORD = 400;

  /** The same with a record's output, and its share of markers and coordinators' records. */
  private static final long BYTES_PER_COORDINATED_RECORD = 1_200;

  private static final long LEAST_DISK_MIB = 768;

  /** The exit code of a run that the machine has spoiled. */
  private static final int NO_VERDICT = 3;

  @SuppressWarnings("unused") // The parser acts on it.
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  private boolean help;

  @Option(
      names = "--broker",
      defaultValue = "BARNABAS",
      description = "Whose nodes: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
  private Broker broker = Broker.BARNABAS;

  @Option(names = "--nodes", description = "Three to five. Default: 3, or 4 with --everything.")
  private Optional<Integer> givenNodes = Optional.empty();

  @Option(
      names = "--seconds",
      defaultValue = "300",
      description = "How long faults strike. Default: 300.")
  private int seconds;

  @Option(names = "--seed", defaultValue = "7", description = "Of faults and clients. Default: 7.")
  private long seed;

  @Option(
      names = "--faults",
      split = ",",
      description =
          "Which faults, with commas; --list shows them. By default all that can be made.")
  private List<String> faults = List.of();

  @Option(names = "--list", description = "Show the faults, and end.")
  private boolean list;

  @Option(
      names = "--rate",
      description = "Records a second. Default: 900, or 40 with --everything.")
  private Optional<Integer> givenRate = Optional.empty();

  @Option(
      names = "--secured",
      description = "With TLS, authentication and ACLs. Certificates and passwords change.")
  private boolean secured;

  @Option(
      names = "--transactions",
      description = "Producers write in transactions, and a group transforms their records.")
  private boolean transactions;

  @Option(
      names = "--queues",
      description = "A share group with a dead letter topic also consumes all records.")
  private boolean queues;

  @Option(
      names = "--everything",
      description =
          "Transactions, queues, tiered storage, mirrors, compaction, two log directories and an"
              + " operator. Needs weed.")
  private boolean everything;

  @Option(
      names = "--from",
      paramLabel = "BUILD",
      description =
          "The commit or launcher of an earlier release, which creates the cluster. The cluster"
              + " keeps that release's barnabas.version for the first half of the faults.")
  private Optional<String> earlierRelease = Optional.empty();

  @Option(
      names = {"-o", "--setting"},
      description = "A setting of every node, NAME=VALUE.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Mixin private Locations locations = new Locations();

  /** See {@code --help}. */
  public static void main(String[] arguments) {
    CommandLine commandLine = new CommandLine(new Chaos());
    commandLine.setCaseInsensitiveEnumValuesAllowed(true);
    System.exit(commandLine.execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ExecutionException {
    if (list) {
      for (Fault fault : Fault.values()) {
        System.out.printf("%-14s %-11s %s%n", fault.label(), fault.needs(), fault.meaning());
      }
      return 0;
    }

    transactions |= everything;
    queues |= everything;
    if (nodes() < REPLICAS || nodes() > 5 || seconds < 1 || rate() < 1) {
      throw new IllegalArgumentException("Three to five nodes, some seconds, some records");
    }
    if ((secured || queues || earlierRelease.isPresent()) && broker != Broker.BARNABAS) {
      System.err.println(
          "--secured, --queues, --everything and --from work with Barnabas only. Leave out"
              + " --broker.");
      return CommandLine.ExitCode.USAGE;
    }
    if (secured && everything) {
      System.err.println("--everything does not work with --secured. Make a run for each.");
      return CommandLine.ExitCode.USAGE;
    }
    try {
      return run();
    } catch (StillShutDownException e) {
      System.err.println(e.getMessage());
      return NO_VERDICT;
    }
  }

  private int run() throws IOException, InterruptedException, ExecutionException {
    List<Fault> chosen = chosen();
    List<Fault.Needs> needs = chosen.stream().map(Fault::needs).toList();
    Launchers.prepare(locations.launcher());
    Path directory = locations.output().resolve("nodes").toAbsolutePath();
    Directories.delete(directory);
    Files.createDirectories(directory);
    long recordBytes = transactions || queues ? BYTES_PER_COORDINATED_RECORD : BYTES_PER_RECORD;
    int diskMiB = (int) (LEAST_DISK_MIB + ((rate() * (long) seconds * recordBytes) >> 20));
    Optional<Disks.Kind> disks =
        needs.contains(Fault.Needs.DISK) ? Optional.of(Disks.Kind.lazy(diskMiB)) : Optional.empty();
    try (Site site = Site.create(directory, nodes(), needs.contains(Fault.Needs.NETWORK), disks)) {
      if (!everything) {
        return run(site, directory, plan(chosen), Optional.empty());
      }
      try (Surroundings around = Surroundings.start(launcher(), directory, site.clientsAddress())) {
        return run(site, directory, plan(chosen), Optional.of(around));
      }
    }
  }

  private int run(Site site, Path directory, RunPlan plan, Optional<Surroundings> around)
      throws IOException, InterruptedException, ExecutionException {
    Optional<SecuredSetup> setup =
        secured
            ? Optional.of(SecuredSetup.create(directory.resolve("keys"), site, nodes()))
            : Optional.empty();
    List<String> launcher = around.map(Surroundings::launcher).orElse(launcher());
    List<String> firstLauncher =
        earlierRelease.isPresent() ? launcherOf(earlierRelease.get()) : launcher;
    // A node cannot end while its disk hangs, so the disks are released first.
    try (ClusterProcess cluster =
            broker.startCluster(
                firstLauncher, directory, nodes(), id -> settings(id, setup, around), site::host);
        Closeable _ = site::release) {
      if (earlierRelease.isPresent()) {
        upgrade(cluster, launcher);
      }
      FaultRun run = new FaultRun(cluster, site, plan, setup);
      Outcome outcome = around.isPresent() ? run.runWithEverything(around.get()) : run.run();
      // Their files must not change while they are copied.
      around.ifPresent(Surroundings::close);
      return report(outcome, directory);
    }
  }

  private List<String> launcherOf(String release) throws IOException, InterruptedException {
    Path checkouts = locations.output().resolve("released");
    List<String> launcher = List.of(Launchers.of(release, checkouts).toString());
    return everything ? SeaweedFs.withCredentials(launcher) : launcher;
  }

  private static void upgrade(ClusterProcess cluster, List<String> launcher)
      throws IOException, InterruptedException {
    for (int id : cluster.ids()) {
      cluster.node(id).stop();
      cluster.relaunch(id, launcher);
      cluster.node(id).awaitReady();
    }
  }

  private int nodes() {
    return givenNodes.orElse(everything ? REPLICAS + 1 : REPLICAS);
  }

  private int rate() {
    return givenRate.orElse(everything ? 40 : 900);
  }

  private List<String> launcher() {
    return List.of(locations.launcher().toString());
  }

  /** With everything there are many more clients, so each workload is smaller. */
  private RunPlan plan(List<Fault> chosen) {
    int partitions = everything ? 2 : 4;
    int writers = everything ? 2 : 3;
    int readers = everything ? 1 : 3;
    return new RunPlan(
        broker.toString(),
        nodes(),
        seconds,
        1,
        seed,
        chosen,
        3,
        partitions,
        writers,
        readers,
        rate(),
        transactions,
        queues,
        earlierRelease.isPresent());
  }

  private List<Fault> chosen() {
    if (!faults.isEmpty()) {
      List<Fault> chosen = faults.stream().map(Fault::of).distinct().toList();
      for (Fault fault : chosen) {
        if (!isPossible(fault)) {
          throw new IllegalArgumentException(
              fault.label() + " needs root on Linux, or cannot be made with this broker");
        }
      }
      return chosen;
    }
    List<Fault> chosen = Arrays.stream(Fault.values()).filter(this::isPossible).toList();
    Arrays.stream(Fault.values())
        .filter(fault -> !chosen.contains(fault))
        .forEach(fault -> System.err.println("Left out, not possible here: " + fault.label()));
    return chosen;
  }

  private boolean isPossible(Fault fault) {
    return switch (fault.needs()) {
      case NOTHING -> true;
      case OWN_QUORUM, SELF_REPAIR -> broker == Broker.BARNABAS;
      case NETWORK -> Site.missingForNetwork().isEmpty();
      case DISK -> Site.missingForDisks().isEmpty();
    };
  }

  private Map<String, String> settings(
      int node, Optional<SecuredSetup> setup, Optional<Surroundings> around) {
    Map<String, String> all = new LinkedHashMap<>();
    if (broker == Broker.BARNABAS) {
      // These nodes are too close together to stream by themselves.
      all.put("replica.stream.mode", "always");
    }
    setup.ifPresent(each -> all.putAll(each.nodeSettings(node)));
    around.ifPresent(each -> all.putAll(each.nodeSettings(node)));
    if (queues) {
      all.putAll(QueueRun.NODE_SETTINGS);
    }
    all.putAll(settings);
    return all;
  }

  private int report(Outcome outcome, Path directory) throws IOException {
    Summary summary = new Summary(outcome);
    Files.writeString(locations.output().resolve("report.html"), Page.of(outcome));
    Files.writeString(locations.output().resolve("report.md"), summary.markdown());
    System.out.print(summary.markdown());
    boolean clean = outcome.work().findings().isClean();
    if (!clean) {
      keep(directory);
    }
    return clean ? 0 : 1;
  }

  /** The nodes' data is on file systems that are about to go. */
  private void keep(Path directory) throws IOException {
    Path kept = locations.output().resolve("kept");
    Directories.delete(kept);
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(each -> !each.toString().endsWith(".img")).toList()) {
        Files.copy(file, kept.resolve(directory.relativize(file).toString()));
      }
    }
    System.out.println("The nodes' data and output: " + kept);
  }
}
