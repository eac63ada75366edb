package io.barnabas.harness.released;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Operator;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Data directories of released nodes, as archives. Beside each is what clients saw of it.
 *
 * <p>A name says what is made: {@code alone} is a node that is its whole cluster, {@code quorum} a
 * node with a quorum, and {@code three-nodes} a cluster of three. With {@code -killed} behind the
 * name, the nodes end by SIGKILL. The object store of a tiered topic and the source of a mirror
 * have archives of their own, with {@code -store} and {@code -source} behind the name.
 */
public final class ReleasedData {
  /** Small snapshots, so that the archives have some, and compaction without a long wait. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "offsets.topic.num.partitions", "2",
          "metadata.log.max.record.bytes.between.snapshots", "2000",
          "log.cleaner.backoff.ms", "100",
          "log.flush.offset.checkpoint.interval.ms", "2000");

  /** One partition for the share groups' state, and members that get their assignment at once. */
  public static final Map<String, String> QUEUE_SETTINGS =
      Map.of(
          "share.coordinator.state.topic.num.partitions", "1",
          "group.share.min.heartbeat.interval.ms", "100",
          "group.share.heartbeat.interval.ms", "100");

  private static final String KILLED = "-killed";
  private static final int STOP_SECONDS = 60;

  private final List<String> launcher;
  private final Path work;
  private final Path target;

  /** The first release has neither transactions nor a journal. */
  private final boolean isFirstRelease;

  /** Whether the release has tiered storage, mirrors and queues. */
  private final boolean hasLevelTwo;

  /**
   * Makes nothing yet.
   *
   * @param work an empty directory for the nodes
   * @param target the directory for the archives, named after the release's commit
   */
  public ReleasedData(List<String> launcher, Path work, Path target) {
    this.launcher = List.copyOf(launcher);
    this.work = work;
    this.target = target;
    isFirstRelease = target.endsWith("3c26858");
    hasLevelTwo = !isFirstRelease && !target.endsWith("29b5937");
  }

  /** Makes the archives of one name. */
  public void make(String name) throws IOException, InterruptedException, ExecutionException {
    Path home = work.resolve(name);
    Map<String, String> settings = new HashMap<>(SETTINGS);
    if (!isFirstRelease) {
      settings.put("transaction.state.log.num.partitions", "2");
    }
    if (hasLevelTwo) {
      settings.putAll(QUEUE_SETTINGS);
      settings.putAll(SampleTiering.settings(store(name)));
    }
    switch (name.replace(KILLED, "")) {
      case "alone" -> {
        try (BrokerProcess standalone = BrokerProcess.barnabas(launcher, home, settings)) {
          make(name, List.of(standalone));
        }
      }
      case "quorum" -> {
        try (ClusterProcess quorum = ClusterProcess.barnabas(launcher, home, 1, settings)) {
          make(name, List.of(quorum.node(1)));
        }
      }
      case "three-nodes" -> {
        try (ClusterProcess three =
            ClusterProcess.barnabas(launcher, home, 3, id -> ofVoter(id, settings))) {
          make(name, three.ids().stream().map(three::node).toList());
        }
      }
      default -> throw new IllegalArgumentException("There is no archive called " + name);
    }
  }

  /** The archives keep these ports, so they are not among the first that a test gets. */
  private static Map<String, String> ofVoter(int id, Map<String, String> settings) {
    Map<String, String> all = new HashMap<>(settings);
    all.put("listeners", "PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:2429" + id);
    all.put("controller.quorum.voters", "1@127.0.0.1:24291,2@127.0.0.1:24292,3@127.0.0.1:24293");
    return all;
  }

  private void make(String name, List<BrokerProcess> nodes)
      throws IOException, InterruptedException, ExecutionException {
    String servers = nodes.getFirst().bootstrapServers();
    SampleData.write(servers, nodes.size());
    SampleData.writeCleaned(servers, nodes.size());
    if (hasLevelTwo) {
      SampleTiering.write(nodes);
      writeMirror(name, servers);
      SampleQueue.write(servers, nodes.size());
    }
    if (!isFirstRelease) {
      SampleData.writeUntil(
          servers, nodes.size(), () -> nodes.stream().allMatch(node -> journal(node).size() > 1));
      SampleTransactions.write(servers, nodes.size());
    }
    SampleData.writeLast(servers, nodes.size());
    Files.write(target.resolve(name + ".txt"), SampleData.describe(servers));
    for (BrokerProcess node : nodes) {
      if (name.endsWith(KILLED)) {
        node.kill();
      } else if (!node.stop(STOP_SECONDS)) {
        throw new IOException("the node did not stop");
      }
    }
    for (int i = 0; i < nodes.size(); i++) {
      String number = nodes.size() == 1 ? "" : "-" + (i + 1);
      pack(nodes.get(i).dataDirectory(), target.resolve(name + number + ".zip"));
    }
    if (hasLevelTwo) {
      pack(store(name), target.resolve(name + "-store.zip"));
    }
  }

  private Path store(String name) {
    return work.resolve(name + "-store");
  }

  private void writeMirror(String name, String servers)
      throws IOException, InterruptedException, ExecutionException {
    Path home = work.resolve(name + "-source");
    try (BrokerProcess source = BrokerProcess.barnabas(launcher, home, SETTINGS)) {
      SampleMirror.write(new Operator(launcher, servers, home), source.bootstrapServers());
      source.stop();
      pack(source.dataDirectory(), target.resolve(name + "-source.zip"));
    }
  }

  /** The names of a node's journal files. */
  public static List<String> journal(BrokerProcess node) {
    return List.of(node.dataDirectory().toFile().list((_, name) -> name.startsWith("journal.")));
  }

  private static void pack(Path directory, Path archive) throws IOException {
    // It has no data, and would be most of the archive.
    Files.deleteIfExists(directory.resolve("reserve"));
    try (OutputStream out = Files.newOutputStream(archive);
        ZipOutputStream zip = new ZipOutputStream(out);
        Stream<Path> all = Files.walk(directory)) {
      for (Path each : all.skip(1).sorted().toList()) {
        boolean isFolder = Files.isDirectory(each);
        zip.putNextEntry(new ZipEntry(directory.relativize(each) + (isFolder ? "/" : "")));
        if (!isFolder) {
          Files.copy(each, zip);
        }
        zip.closeEntry();
      }
    }
  }

  /** Unpacks an archive into a directory, which is made. */
  public static void unpack(InputStream archive, Path directory) throws IOException {
    Files.createDirectories(directory);
    try (ZipInputStream zip = new ZipInputStream(archive)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path path = directory.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(path);
        } else {
          Files.copy(zip, path);
        }
      }
    }
  }
}
