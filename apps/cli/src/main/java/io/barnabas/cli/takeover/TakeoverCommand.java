package io.barnabas.cli.takeover;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.text.Output;
import io.barnabas.takeover.Outcome;
import io.barnabas.takeover.Takeover;
import io.barnabas.takeover.findings.Findings;
import io.barnabas.takeover.plan.NodeFile;
import io.barnabas.takeover.plan.Plan;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "takeover",
    description = {
      "Take over a Kafka cluster on its own disks: KRaft 3.3 to 4.4, or ZooKeeper 2.8 to 3.9.",
      "",
      "Run check on each node. Stop Kafka. Run plan once, and apply on each node."
          + " Then start Barnabas with the same settings. Kafka's files stay unchanged"
          + " until finish, so undo can restore them. For a single node, 'barnabas start"
          + " --take-over FILE' runs check, plan and apply, and starts the node.",
      "",
      "Run each step as the user that owns Kafka's files. Each can be repeated."
    },
    subcommands = {
      TakeoverCommand.Check.class,
      TakeoverCommand.MakePlan.class,
      TakeoverCommand.Apply.class,
      UndoCommand.class,
      FinishCommand.class
    })
public final class TakeoverCommand extends CommandGroup {
  /**
   * The options that name the directories with Kafka's metadata: those of other KRaft controllers,
   * or of ZooKeeper.
   */
  static final class SourceOptions {
    @Option(
        names = "--controller-data",
        paramLabel = "DIR",
        description =
            "A copy of another KRaft controller's meta.properties and __cluster_metadata-0. May be"
                + " repeated.")
    private List<Path> controllers = new ArrayList<>();

    @Option(
        names = "--zookeeper-data",
        paramLabel = "DIR",
        description =
            "A ZooKeeper server's dataDir or a copy, or a directory with that and its dataLogDir."
                + " May be repeated.")
    private List<Path> zooKeepers = new ArrayList<>();

    Takeover.Sources sources() {
      if (!controllers.isEmpty() && !zooKeepers.isEmpty()) {
        throw new InvalidArgumentException("Give --controller-data or --zookeeper-data, not both.");
      }
      return new Takeover.Sources(controllers, zooKeepers);
    }
  }

  @Command(
      name = "check",
      description = {
        "Show what would prevent a takeover of one node, how many bytes must be"
            + " rewritten, and the expected downtime.",
        "It changes nothing, and Kafka may be running. The exit code is 1 if there"
            + " is an obstacle."
      })
  static final class Check extends NodeCommand {
    @Mixin private SourceOptions options = new SourceOptions();

    @Override
    boolean run(World world, NodeFile node, Output out) throws IOException {
      Takeover.Sources sources = options.sources();
      Findings atStart =
          StartCheck.checkWhileKafkaRuns(world, node, !sources.zooKeepers().isEmpty());
      Outcome outcome = new Takeover(world, node, atStart).check(sources);
      String pause = Amounts.duration(outcome.node().map(Outcome.Work::pauseMs).orElse(0L));
      OutcomeText.show(
          out,
          outcome,
          "There is no obstacle. Expect a pause of about %s after Kafka has stopped."
              .formatted(pause));
      return outcome.obstacles().isEmpty();
    }
  }

  @Command(
      name = "plan",
      description = {
        "Read the metadata of a stopped Kafka cluster, and write the plan for all its nodes.",
        "Run it on one broker, with the metadata of all controllers that still exist, or of a"
            + " majority of ZooKeeper's servers."
            + " The plan has the keys of the SCRAM users, so only its owner may read it."
      })
  static final class MakePlan extends NodeCommand {
    @Mixin private SourceOptions options = new SourceOptions();

    @Option(
        names = "--plan",
        paramLabel = "PLAN",
        description = "The file to write. Default: ${DEFAULT-VALUE}.")
    private Path target = Path.of("takeover.plan");

    @Override
    boolean run(World world, NodeFile node, Output out) throws IOException {
      Takeover.Planned planned = new Takeover(world, node).plan(options.sources());
      if (planned.plan().isPresent()) {
        write(world.disk(), planned.plan().get());
      }
      OutcomeText.show(
          out,
          planned.outcome(),
          "Wrote the plan %s to %s. Copy it to each node, and run 'barnabas takeover apply' there."
              .formatted(planned.plan().map(Plan::name).orElse(""), target));
      return planned.plan().isPresent();
    }

    private void write(Disk disk, Plan plan) throws IOException {
      if (disk.exists(target)) {
        // Reading fails unless the existing file is a plan, so a file that was named by mistake is
        // not overwritten.
        Plan _ = Plan.read(disk, target);
      }
      Path written =
          Files.createTempFile(
              target.toAbsolutePath().resolveSibling(""),
              "takeover",
              ".tmp",
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      try (DiskFile file = disk.openForAppend(written)) {
        file.append(ByteBuffer.wrap(plan.encode()));
        file.fsync();
        disk.rename(written, target);
      } finally {
        disk.delete(written);
      }
    }
  }

  @Command(
      name = "apply",
      description = {
        "Apply the plan to the data directories of one stopped node.",
        "Kafka's files move to .kafka in each directory, and the node's segments are hard links to"
            + " them."
      })
  static final class Apply extends NodeCommand {
    @Option(
        names = "--plan",
        paramLabel = "PLAN",
        description = "The file that plan wrote. Default: ${DEFAULT-VALUE}.")
    private Path plan = Path.of("takeover.plan");

    @Option(
        names = "--accept-missing",
        description =
            "Continue although replicas on this node are missing or corrupt. Records"
                + " that no other broker has are lost.")
    private boolean acceptsMissing;

    @Override
    boolean run(World world, NodeFile node, Output out) throws IOException {
      Outcome outcome =
          new Takeover(world, node).apply(Plan.read(world.disk(), plan), acceptsMissing);
      OutcomeText.show(
          out,
          outcome,
          outcome.node().isPresent()
              ? "Done. Start the node with 'barnabas start' and the same settings."
              : "This node has been taken over with that plan already.");
      return outcome.obstacles().isEmpty();
    }
  }
}
