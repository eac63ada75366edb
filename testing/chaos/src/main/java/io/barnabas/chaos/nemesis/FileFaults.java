package io.barnabas.chaos.nemesis;

import io.barnabas.chaos.plan.Step;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Directories;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;

/** Changes to the files of stopped nodes. */
record FileFaults(ClusterProcess cluster, Admin admin) {
  private static final long WHOLE_LIMIT_MS = 60_000;
  private static final long PAUSE_MS = 200;

  /** Damages one replica, while the others are in the ISR. */
  ActiveFault damage(Step step) throws IOException, InterruptedException, ExecutionException {
    awaitWhole();
    Random random = new Random(step.variant());
    BrokerProcess node = cluster.node(step.node());
    if (random.nextBoolean()) {
      node.kill();
    } else {
      node.stop();
    }
    List<Path> folders = partitionFolders(node.dataDirectory());
    String what =
        folders.isEmpty()
            ? "it has no replica"
            : damage(folders.get(random.nextInt(folders.size())), random);
    return new ActiveFault("node " + step.node() + " ended, " + what, node::relaunch);
  }

  private static List<Path> partitionFolders(Path data) throws IOException {
    try (Stream<Path> paths = Files.walk(data, 2)) {
      return paths
          .filter(path ->
              nameOf(path).matches(".+-\\d+") && Files.exists(path.resolve("partition.metadata")))
          .sorted()
          .toList();
    }
  }

  /** A node notices damage inside a closed segment only when that is read, so those stay whole. */
  private static String damage(Path folder, Random random) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.list(folder)) {
      files = all.filter(file -> !nameOf(file).equals("partition.metadata")).sorted().toList();
    }
    Optional<Path> activeSegment = files.stream().filter(FileFaults::isSegment).reduce((_, b) -> b);
    List<Path> others = files.stream().filter(file -> !isSegment(file)).toList();
    int choice = random.nextInt(4);
    if (choice == 0 || activeSegment.isEmpty() || others.isEmpty()) {
      Directories.delete(folder);
      return nameOf(folder) + " deleted";
    }
    Path file = choice == 1 ? others.get(random.nextInt(others.size())) : activeSegment.get();
    String name = nameOf(folder) + "/" + nameOf(file);
    if (random.nextBoolean()) {
      Files.delete(file);
      return name + " deleted";
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(channel.size() / 2);
    }
    return name + " truncated";
  }

  private static boolean isSegment(Path file) {
    return nameOf(file).endsWith(".log");
  }

  private static String nameOf(Path path) {
    return String.valueOf(path.getFileName());
  }

  /** Restarts the nodes in turn with a changed setting. Stops half-way if the ISRs stay short. */
  ActiveFault roll(Step step) throws IOException, InterruptedException, ExecutionException {
    String fetchers = Integer.toString(1 + step.variant() % 3);
    for (int id : cluster.ids()) {
      awaitWhole();
      cluster.node(id).stop();
      cluster.changeSetting(id, "num.replica.fetchers", fetchers);
      cluster.node(id).relaunch();
      try {
        cluster.node(id).awaitReady();
      } catch (IOException e) {
        // The node has ended, which the round's end reports as an anomaly.
        throw new ExecutionException(e);
      }
    }
    return ActiveFault.over("all nodes restarted in turn, with " + fetchers + " fetchers");
  }

  private void awaitWhole() throws InterruptedException, ExecutionException {
    try {
      Until.holds(
          "all replicas are in the ISR",
          WHOLE_LIMIT_MS,
          () -> {
            Thread.sleep(PAUSE_MS);
            var topics = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
            return admin.describeTopics(topics).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(each -> each.isr().size() > 2 && each.isr().containsAll(each.replicas()));
          });
    } catch (IOException e) {
      throw new ExecutionException(e);
    }
  }
}
