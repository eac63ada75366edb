package io.barnabas.bench.meter;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.util.List;

/**
 * The metrics of a node of Barnabas.
 *
 * @param listener the node's {@code http.listener}
 */
public record MetricsPage(String listener) {
  private static final int BUFFER_BYTES = 64 * 1024;

  /** A whole scrape, from the connection to the last byte. The bytes are counted as they come. */
  public record Scrape(long nanos, long bytes) {}

  public static MetricsPage onFreePort() {
    return new MetricsPage("http://127.0.0.1:" + FreePorts.one());
  }

  /** Loads this JVM's HTTP client, so that the first scrape measures the node. */
  public void prepare() throws IOException {
    open("/ready", "identity").close();
  }

  /**
   * Reads the page and drops it.
   *
   * @param encoding the header Accept-Encoding
   */
  public Scrape scrape(String encoding) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    long beganNanos = System.nanoTime();
    long bytes = 0;
    try (InputStream page = open("/metrics", encoding)) {
      for (int count = page.read(buffer); count >= 0; count = page.read(buffer)) {
        bytes += count;
      }
    }
    return new Scrape(System.nanoTime() - beganNanos, bytes);
  }

  public List<String> lines() throws IOException {
    try (InputStream page = open("/metrics", "identity")) {
      return new String(page.readAllBytes(), UTF_8).lines().toList();
    }
  }

  private InputStream open(String path, String encoding) throws IOException {
    URLConnection connection = URI.create(listener + path).toURL().openConnection(Proxy.NO_PROXY);
    connection.setRequestProperty("Accept-Encoding", encoding);
    return connection.getInputStream();
  }
}
