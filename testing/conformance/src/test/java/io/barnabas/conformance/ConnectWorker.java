package io.barnabas.conformance;

import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A distributed worker of Kafka Connect. Its connectors copy lines of text from and to files. */
final class ConnectWorker implements AutoCloseable {
  private static final long LIMIT_MS = 240_000;

  private final Frameworks process;
  private final URI address;
  private final HttpClient client = HttpClient.newHttpClient();

  private ConnectWorker(Frameworks process, URI address) {
    this.process = process;
    this.address = address;
  }

  /**
   * Starts a worker.
   *
   * @param name of its files of settings and of output, which stay in the folder target
   * @param topics how the names of its own topics begin
   * @param more further lines of settings: at least the servers and the group
   */
  static ConnectWorker start(String name, String topics, int replicas, List<String> more)
      throws IOException {
    URI address = URI.create("http://127.0.0.1:" + FreePorts.one());
    List<String> settings = new ArrayList<>(storeSettings(replicas));
    settings.add("listeners=" + address);
    settings.add("key.converter=org.apache.kafka.connect.storage.StringConverter");
    settings.add("value.converter=org.apache.kafka.connect.storage.StringConverter");
    settings.add("offset.flush.interval.ms=1000");
    settings.add("scheduled.rebalance.max.delay.ms=1000");
    settings.add("plugin.discovery=service_load");
    settings.add("config.storage.topic=" + topics + "-configs");
    settings.add("offset.storage.topic=" + topics + "-offsets");
    settings.add("status.storage.topic=" + topics + "-status");
    settings.addAll(more);
    Path file = Files.write(Path.of("target", "connect-" + name + ".properties"), settings);
    return new ConnectWorker(
        Frameworks.start(
            "org.apache.kafka.connect.cli.ConnectDistributed",
            List.of(file.toString()),
            Path.of("target", "connect-" + name + ".log")),
        address);
  }

  /** The settings for a worker's own topics, which get a partition for each replica. */
  static List<String> storeSettings(int replicas) {
    return List.of(
        "config.storage.replication.factor=" + replicas,
        "offset.storage.replication.factor=" + replicas,
        "status.storage.replication.factor=" + replicas,
        "offset.storage.partitions=" + replicas,
        "status.storage.partitions=" + replicas);
  }

  /**
   * Creates the connector source-TOPIC, which copies the lines of a file to the topic. If the
   * workers have transactions, each stays open for two seconds, so that a kill can meet it.
   */
  void createSource(Path file, String topic) throws Exception {
    create(
        "source-" + topic,
        """
        {"connector.class": "FileStreamSource", "file": "%s", "topic": "%s",
         "transaction.boundary": "interval", "transaction.boundary.interval.ms": "2000"}
        """
            .formatted(file.toAbsolutePath(), topic));
  }

  /** Creates the connector sink-TOPIC, which copies the topic's committed records to a file. */
  void createSink(String topic, Path file) throws Exception {
    create(
        "sink-" + topic,
        """
        {"connector.class": "FileStreamSink", "file": "%s", "topics": "%s",
         "consumer.override.isolation.level": "read_committed"}
        """
            .formatted(file.toAbsolutePath(), topic));
  }

  /** The leader of the group creates connectors. Other workers pass the request on to it. */
  private void create(String name, String settings) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(address.resolve("/connectors/" + name + "/config"))
            .header("Content-Type", "application/json")
            .PUT(HttpRequest.BodyPublishers.ofString(settings))
            .build();
    Await.until("the connector " + name + " is there", LIMIT_MS, () -> !respond(request).isEmpty());
  }

  /** Whether this worker runs the task of the source for a topic. */
  boolean runsSource(String topic) throws IOException, InterruptedException {
    URI status = address.resolve("/connectors/source-" + topic + "/tasks/0/status");
    String told = respond(HttpRequest.newBuilder(status).build());
    return told.contains("\"RUNNING\"") && told.contains("\"" + address.getAuthority() + "\"");
  }

  /** The body of the response; empty if the request fails. */
  private String respond(HttpRequest request) throws IOException, InterruptedException {
    check();
    try {
      var response = client.send(request, BodyHandlers.ofString());
      return response.statusCode() / 100 == 2 ? response.body() : "";
    } catch (IOException e) {
      // The worker does not listen yet.
      return "";
    }
  }

  /** Fails if the worker has ended. */
  void check() throws IOException {
    process.check();
  }

  /** Ends the worker with SIGKILL. */
  void kill() {
    process.kill();
  }

  @Override
  public void close() {
    client.close();
    process.close();
  }
}
