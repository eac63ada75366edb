package io.barnabas.harness;

import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Kafka 2.8 with its ZooKeeper, which can still write the message formats v0 and v1. */
public record OldKafka(ChildProcess zooKeeper, BrokerProcess broker) implements AutoCloseable {
  /** After a kill the broker cannot restart until ZooKeeper has expired its session. */
  public static final int SESSION_MS = 6_000;

  static final List<String> JVM =
      List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  /** Has Maven resolve the jars, and starts one broker in an empty or absent directory. */
  public static OldKafka start(Path directory, Map<String, String> settings)
      throws IOException, InterruptedException {
    Path home = Files.createDirectories(directory).toAbsolutePath();
    String classPath = KafkaRelease.ZOOKEEPER_2_8.classPath();
    int zooKeeperPort = FreePorts.one();
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.one());
    Map<String, String> all = new TreeMap<>(settings);
    all.put("listeners", "PLAINTEXT://127.0.0.1:" + address.getPort());
    all.put("log.dirs", home.resolve("data").toString());
    all.put("zookeeper.connect", "127.0.0.1:" + zooKeeperPort);
    all.put("zookeeper.connection.timeout.ms", "60000");
    all.put("zookeeper.session.timeout.ms", Integer.toString(SESSION_MS));
    List<String> kafka = command(classPath, "kafka.Kafka", home.resolve("server.properties"), all);
    OldKafka both =
        new OldKafka(
            zooKeeper(classPath, home, zooKeeperPort),
            BrokerProcess.launched(address, home, kafka, "] started"));
    try {
      both.broker.awaitReady();
      return both;
    } catch (IOException | InterruptedException e) {
      both.close();
      throw e;
    }
  }

  /** Launches a ZooKeeper server with its files in {@code zookeeper} below a directory. */
  static ChildProcess zooKeeper(String classPath, Path home, int port) throws IOException {
    List<String> zooKeeper =
        command(
            classPath,
            "org.apache.zookeeper.server.ZooKeeperServerMain",
            home.resolve("zookeeper.properties"),
            Map.of(
                "clientPortAddress",
                "127.0.0.1",
                "clientPort",
                Integer.toString(port),
                "admin.enableServer",
                "false",
                "4lw.commands.whitelist",
                "dump",
                "tickTime",
                "500",
                "dataDir",
                home.resolve("zookeeper").toString()));
    return new ChildProcess(zooKeeper, home.resolve("zookeeper.log"));
  }

  private static List<String> command(
      String classPath, String mainClass, Path file, Map<String, String> settings)
      throws IOException {
    Files.write(
        file, settings.entrySet().stream().map(e -> e.getKey() + "=" + e.getValue()).toList());
    return JavaProcess.command(JVM, classPath, mainClass, List.of(file.toString()));
  }

  @Override
  public void close() {
    broker.close();
    zooKeeper.close();
  }
}
