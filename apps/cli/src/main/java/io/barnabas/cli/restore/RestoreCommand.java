package io.barnabas.cli.restore;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.client.Reports;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.text.Output;
import io.barnabas.control.membership.RestoreMark;
import io.barnabas.log.StrayFolders;
import io.barnabas.log.directory.SeenMetadata;
import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code barnabas restore}: marks a stopped node's data directories as older copies from a backup,
 * or restores a cluster from tiered storage.
 */
@Command(
    name = "restore",
    description = {
      "Mark a node's data directories as restored from a backup, or restore from a bucket.",
      "",
      "Use it when the newer files are lost. Put the backup in place of the data"
          + " directories, run this command with all of them, then start the node. The"
          + " cluster compares the copies of all nodes, and continues with the newest"
          + " records and the newest cluster metadata that any of them has. Without this"
          + " command the cluster may wait for files that are lost, or continue with"
          + " older metadata than one of the nodes has.",
      "",
      "A standalone node has no other copies to compare. It skips the leader"
          + " epochs and producer IDs that it may have issued since the backup, because"
          + " its clients may still use them.",
      "",
      "With --from-bucket, a running, empty cluster restores another cluster's"
          + " topics, settings, schemas, ACLs and group offsets from tiered storage. All"
          + " options apply only with --from-bucket."
    })
public final class RestoreCommand extends ClientCommand {
  private static final String IDENTITY = "meta.properties";
  private static final String LOCK = ".lock";

  private static final String METADATA_OF_SEVERAL = "raft";
  private static final String METADATA_OF_ONE = "quorum";

  @Parameters(
      paramLabel = "DIR",
      arity = "0..*",
      description =
          "A data directory of a node that is stopped, as in its log.dirs or metadata.log.dir.")
  private Set<Path> directories = Set.of();

  @Option(names = "--from-bucket", description = "Restore from the bucket of tiered storage.")
  private boolean fromBucket;

  @Mixin private BucketRestore bucket = new BucketRestore();
  @Spec private CommandSpec spec = CommandSpec.create();

  private final World world = RealWorld.create();

  @Override
  protected void run(ClientFactory cluster, Output out) {
    boolean hasOptions =
        spec.commandLine().getParseResult().matchedOptions().stream()
            .anyMatch(option -> !option.inherited());
    if (fromBucket && directories.isEmpty()) {
      try (Admin admin = cluster.admin();
          Reports reports = cluster.reports()) {
        bucket.run(admin, reports, out);
      }
    } else if (!hasOptions && !directories.isEmpty()) {
      markAll();
    } else {
      throw new ParameterException(
          spec.commandLine(), "Give either data directories, or --from-bucket and its options.");
    }
  }

  private void markAll() {
    Map<Path, Set<RestoreMark>> wanted = new LinkedHashMap<>();
    List<Closeable> held = new ArrayList<>();
    try {
      boolean isStandalone = false;
      for (Path directory : directories) {
        isStandalone |= isOfStandalone(directory);
      }
      // Validate and lock all directories before changing any.
      for (Path directory : directories) {
        wanted.put(directory, marksFor(directory, isStandalone));
        held.add(lockDirectory(directory));
      }
      // Mark the metadata first: an unmarked older copy of it would vote as if it were up to date.
      mark(wanted, RestoreMark.METADATA);
      mark(wanted, RestoreMark.PARTITIONS);
      wanted.keySet().forEach(each -> System.out.println(each + " is marked as an older copy."));
      if (isStandalone) {
        printStandaloneNextSteps();
      } else {
        printClusterNextSteps(
            wanted.values().stream().anyMatch(marks -> marks.contains(RestoreMark.METADATA)));
      }

    } catch (IOException e) {
      throw new AdminException("The directory cannot be marked: %s.".formatted(e.getMessage()), e);
    } finally {
      held.forEach(RestoreCommand::release);
    }
  }

  private void mark(Map<Path, Set<RestoreMark>> wanted, RestoreMark mark) throws IOException {
    for (Map.Entry<Path, Set<RestoreMark>> each : wanted.entrySet()) {
      if (each.getValue().contains(mark)) {
        mark.put(world, each.getKey());
      }
    }
  }

  private boolean isOfStandalone(Path directory) throws IOException {
    return containsFile(directory, METADATA_OF_ONE)
        ? !containsFile(directory, METADATA_OF_SEVERAL)
        : containsFile(directory, SeenMetadata.FILE) && !isOfCluster(directory);
  }

  private boolean isOfCluster(Path directory) throws IOException {
    return containsFile(directory, METADATA_OF_SEVERAL)
        || new StrayFolders(world.disk(), directory).wasUsedByCluster();
  }

  private Set<RestoreMark> marksFor(Path directory, boolean isStandalone) throws IOException {
    if (!world.disk().isDirectory(directory)) {
      throw new AdminException("There is no directory %s.".formatted(directory));
    }
    if (!containsFile(directory, IDENTITY)) {
      throw new AdminException(
          "There is nothing to restore in %s: it has no %s, so it is not a node's data directory."
              .formatted(directory, IDENTITY));
    }
    if (isStandalone && isOfCluster(directory)) {
      throw new AdminException(
          ("%s is from a cluster of several nodes, but another directory is from a standalone node."
                  + " If other nodes have joined that one since its backup, empty its directories,"
                  + " so that it joins them.")
              .formatted(directory));
    }
    Set<RestoreMark> marks = EnumSet.noneOf(RestoreMark.class);
    if (new StrayFolders(world.disk(), directory).wasUsedByCluster()) {
      marks.add(RestoreMark.PARTITIONS);
    }
    if (isStandalone || containsFile(directory, METADATA_OF_SEVERAL)) {
      marks.add(RestoreMark.METADATA);
    }
    if (marks.isEmpty()) {
      throw new AdminException(
          "There is nothing to restore in %s: no node of a Barnabas cluster has used it."
              .formatted(directory));
    }
    return marks;
  }

  private boolean containsFile(Path directory, String name) throws IOException {
    return world.disk().exists(directory.resolve(name));
  }

  private Closeable lockDirectory(Path directory) throws IOException {
    return world
        .disk()
        .tryLock(directory.resolve(LOCK))
        .orElseThrow(() ->
            new AdminException(
                "A node uses %s: stop it, put the copy in place, and run this again."
                    .formatted(directory)));
  }

  private static void release(Closeable held) {
    try {
      held.close();
    } catch (IOException e) {
      throw new AdminException("The directory stays locked: %s.".formatted(e.getMessage()), e);
    }
  }

  private static void printStandaloneNextSteps() {
    System.out.println(
        "Start the node: it skips the leader epochs and producer IDs that its clients may have.");
    System.out.println(
        "If its partitions are older too, restart the consumers: offsets are used again.");
    System.out.println(
        "If other nodes have joined the cluster since, empty the directories instead, so that it"
            + " joins them.");
  }

  private static void printClusterNextSteps(boolean hasMetadata) {
    System.out.println("Do the same with every other node whose files are lost, then start all.");
    if (hasMetadata) {
      System.out.println("The controllers elect a leader once all of them have started.");
    }
    System.out.println("A partition is served once all brokers that have a replica have started.");
  }
}
