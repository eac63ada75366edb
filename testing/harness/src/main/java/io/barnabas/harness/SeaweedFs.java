package io.barnabas.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An S3 server with one bucket: SeaweedFS as a child process on this machine, without its
 * telemetry. Writes need a signature. Reads need none, so that tests can look into the bucket with
 * plain HTTP.
 */
public final class SeaweedFs implements AutoCloseable {
  public static final String BUCKET = "barnabas";
  public static final String REGION = "us-east-1";
  public static final String ACCESS_KEY = "test-key";
  public static final String SECRET_KEY = "test-secret";

  private static final String PROGRAM = "weed";
  private static final int TIMEOUT_MS = 30_000;
  private static final Pattern KEY = Pattern.compile("<Key>([^<]+)</Key>");
  private static final String IDENTITIES =
      """
      {"identities": [
        {"name": "anonymous", "actions": ["Read", "List"]},
        {"name": "nodes", "actions": ["Read", "List", "Write"],
         "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
      """
          .formatted(ACCESS_KEY, SECRET_KEY);

  private final int s3Port = FreePorts.one();
  private final int filerPort = FreePorts.one();
  private final List<String> command = new ArrayList<>();
  private final NodeHost host;
  private final String address;
  private final Path output;
  private ChildProcess process;

  private SeaweedFs(Path directory, NodeHost host, String address) throws IOException {
    this.host = host;
    this.address = address;
    command.addAll(host.runner());
    command.addAll(
        List.of(
            PROGRAM,
            "-logtostderr",
            "server",
            "-ip=" + host.address(),
            "-ip.bind=" + host.address(),
            "-master.telemetry=false",
            "-master.peers=none",
            "-dir=" + directory,
            "-master.volumeSizeLimitMB=4096",
            "-volume.max=64",
            "-filer.port=" + filerPort,
            "-s3",
            "-s3.ip.bind=" + address,
            "-s3.port=" + s3Port,
            "-s3.port.iceberg=0",
            "-s3.config=" + Files.writeString(directory.resolve("s3.json"), IDENTITIES)));
    for (String part : List.of("master", "volume")) {
      command.add("-%s.port=%s".formatted(part, FreePorts.one()));
    }
    for (String part : List.of("master", "volume", "filer", "s3")) {
      command.add("-%s.port.grpc=%s".formatted(part, FreePorts.one()));
    }
    output = directory.resolve("output.log");
    process = new ChildProcess(command, output);
  }

  /** Whether the program {@code weed} is on the PATH. */
  public static boolean isInstalled() {
    return Commands.isOnPath(PROGRAM);
  }

  /**
   * Starts the server in an empty or absent directory, and waits until its bucket takes objects.
   */
  public static SeaweedFs start(Path directory) throws IOException, InterruptedException {
    return start(directory, NodeHost.LOCAL);
  }

  /** The same on another host, such as a network namespace. */
  public static SeaweedFs start(Path directory, NodeHost host)
      throws IOException, InterruptedException {
    return start(directory, host, host.address());
  }

  /** The same at the address of a bridge to the nodes' network namespaces. */
  public static SeaweedFs start(Path directory, String address)
      throws IOException, InterruptedException {
    return start(directory, NodeHost.LOCAL, address);
  }

  private static SeaweedFs start(Path directory, NodeHost host, String address)
      throws IOException, InterruptedException {
    if (!isInstalled()) {
      throw new IOException("Install seaweedfs from conda-forge, and put its weed on the PATH.");
    }
    SeaweedFs store =
        new SeaweedFs(Files.createDirectories(directory).toAbsolutePath(), host, address);
    try {
      store.awaitReady();
      return store;
    } catch (IOException | InterruptedException e) {
      store.close();
      throw e;
    }
  }

  /** The filer, on which the S3 gateway is built, creates the bucket with its first file. */
  private void awaitReady() throws IOException, InterruptedException {
    String probe = "http://%s:%s/buckets/%s/probe".formatted(host.address(), filerPort, BUCKET);
    process.await(
        "SeaweedFS is ready",
        () -> {
          HttpURLConnection put = request("PUT", probe);
          put.setDoOutput(true);
          put.setRequestProperty("Content-Type", "application/octet-stream");
          put.getOutputStream().write(1);
          put.getInputStream().close();
          try (InputStream object = read("probe")) {
            return object.read() == 1;
          }
        });
    request("DELETE", probe).getInputStream().close();
  }

  public String endpoint() {
    return "http://" + address + ":" + s3Port;
  }

  /** The settings of a node that tiers into the bucket. It needs {@link #withCredentials}. */
  public Map<String, String> nodeSettings() {
    return Map.of(
        "remote.log.storage.system.enable",
        "true",
        "remote.storage.s3.bucket",
        BUCKET,
        "remote.storage.s3.endpoint",
        endpoint(),
        "remote.storage.s3.region",
        REGION,
        "remote.storage.s3.credentials",
        "environment");
  }

  /** A command with the bucket's credentials in its environment. */
  public static List<String> withCredentials(List<String> command) {
    Stream<String> environment =
        Stream.of(
            "env",
            "-u",
            "AWS_SESSION_TOKEN",
            "AWS_EC2_METADATA_DISABLED=true",
            "AWS_ACCESS_KEY_ID=" + ACCESS_KEY,
            "AWS_SECRET_ACCESS_KEY=" + SECRET_KEY);
    return Stream.concat(environment, command.stream()).toList();
  }

  /** The keys of all objects in the bucket. */
  public List<String> keys() throws IOException {
    List<String> keys = new ArrayList<>();
    String page;
    do {
      String after = keys.isEmpty() ? "" : URLEncoder.encode(keys.getLast(), UTF_8);
      try (InputStream listing = read("?marker=" + after)) {
        page = new String(listing.readAllBytes(), UTF_8);
      }
      KEY.matcher(page).results().forEach(key -> keys.add(key.group(1)));
    } while (page.contains("<IsTruncated>true"));
    return keys;
  }

  /** Downloads an object. Thread-safe. */
  public InputStream read(String key) throws IOException {
    return request("GET", endpoint() + "/" + BUCKET + "/" + key).getInputStream();
  }

  private static HttpURLConnection request(String method, String url) throws IOException {
    var connection = (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
    connection.setRequestMethod(method);
    connection.setReadTimeout(TIMEOUT_MS);
    return connection;
  }

  /** Kills the server with SIGKILL. */
  public void kill() {
    process.close();
  }

  /** Starts the server again after {@link #kill()}, on the same ports and data. */
  public void restart() throws IOException, InterruptedException {
    process = new ChildProcess(command, output);
    awaitReady();
  }

  @Override
  public void close() {
    kill();
  }
}
