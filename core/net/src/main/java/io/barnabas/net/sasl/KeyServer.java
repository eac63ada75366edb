package io.barnabas.net.sasl;

import io.barnabas.world.Clock;
import io.barnabas.world.World;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * Downloads the public keys that verify OAuth tokens from a JWKS endpoint over HTTP or HTTPS. Each
 * download creates a new HTTP client, so that changed certificates take effect. This costs little,
 * because downloads are rare.
 */
final class KeyServer implements KeySource {
  /** The time limit for one download of the keys. A server that takes longer counts as down. */
  static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int OK = 200;

  private final World world;
  private final TokenSettings.Keys settings;
  private final long maxNanos;

  KeyServer(World world, TokenSettings.Keys settings, long maxNanos) {
    this.world = world;
    this.settings = settings;
    this.maxNanos = maxNanos;
  }

  @Override
  public String read() throws IOException {
    HttpClient client = client();
    // The client's own time limits do not cover the body.
    Clock.Timer limit = world.clock().schedule(maxNanos, client::shutdownNow);
    try {
      return read(client);
    } catch (ConnectException e) {
      throw new IOException("nothing responds there", e);
    } catch (InterruptedException e) {
      throw new IllegalStateException("Nothing interrupts threads here", e);
    } finally {
      limit.cancel();
      client.shutdownNow();
    }
  }

  private String read(HttpClient client) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(settings.address()).header("Accept", "application/json").build();
    HttpResponse<InputStream> response =
        client.send(request, HttpResponse.BodyHandlers.ofInputStream());
    try (InputStream body = response.body()) {
      if (response.statusCode() != OK) {
        throw new IOException("the server responds with the status " + response.statusCode());
      }
      byte[] content = body.readNBytes(MAX_BYTES + 1);
      if (content.length > MAX_BYTES) {
        throw KeySource.tooLong();
      }
      return new String(content, StandardCharsets.UTF_8);
    }
  }

  private HttpClient client() throws IOException {
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NORMAL);
    return settings.tls().isEmpty()
        ? builder.build()
        : builder.sslContext(createSslContext()).build();
  }

  private SSLContext createSslContext() throws IOException {
    try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
      factory.configure(new ConfigDef().withClientSslSupport().parse(settings.tls()));
      return factory.sslContext();
    } catch (KafkaException | IllegalArgumentException e) {
      throw new IOException(
          "the ssl. options of its sasl.jaas.config cannot be used: " + e.getMessage(), e);
    }
  }
}
