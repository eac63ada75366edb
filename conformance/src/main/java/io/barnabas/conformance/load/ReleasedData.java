package io.barnabas.conformance.load;

import io.barnabas.conformance.BrokerProcess;
import io.barnabas.conformance.ClusterProcess;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Data directories of released nodes, as archives: one of a node that is its whole cluster, one of
 * a node with a quorum, and one of each node of a cluster of three. Beside each is what clients saw
 * of it.
 */
public final class ReleasedData {
  /** Small snapshots, so that the archives have some. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "offsets.topic.num.partitions",
          "2",
          "metadata.log.max.record.bytes.between.snapshots",
          "2000");

  private static final int STOP_SECONDS = 60;

  private ReleasedData() {}

  /**
   * Makes the archives anew.
   *
   * @param arguments the release's launcher, an empty directory to work in, and where the archives
   *     go
   */
  public static void main(String[] arguments)
      throws IOException, InterruptedException, ExecutionException {
    List<String> launcher = List.of(arguments[0]);
    Path work = Path.of(arguments[1]);
    Path target = Files.createDirectories(Path.of(arguments[2]));
    try (BrokerProcess alone = BrokerProcess.barnabas(launcher, work.resolve("alone"), SETTINGS)) {
      make(alone, target, "alone");
    }
    try (ClusterProcess quorum =
        ClusterProcess.barnabas(launcher, work.resolve("quorum"), 1, SETTINGS)) {
      make(quorum.node(1), target, "quorum");
    }
    try (ClusterProcess three = NamedCluster.start(launcher, work.resolve("three"), SETTINGS)) {
      SampleData.write(three.bootstrapServers(), three.size());
      Files.write(target.resolve("three-nodes.txt"), SampleData.describe(three.bootstrapServers()));
      for (int id : three.ids()) {
        stopAndPack(three.node(id), target.resolve("three-nodes-" + id + ".zip"));
      }
    }
  }

  private static void make(BrokerProcess node, Path target, String name)
      throws IOException, InterruptedException, ExecutionException {
    SampleData.write(node.bootstrapServers(), 1);
    Files.write(target.resolve(name + ".txt"), SampleData.describe(node.bootstrapServers()));
    stopAndPack(node, target.resolve(name + ".zip"));
  }

  private static void stopAndPack(BrokerProcess node, Path archive)
      throws IOException, InterruptedException {
    if (!node.stop(STOP_SECONDS)) {
      throw new IOException("the node did not stop");
    }
    pack(node.dataDirectory(), archive);
  }

  private static void pack(Path directory, Path archive) throws IOException {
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
