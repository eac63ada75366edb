package io.barnabas.tiering.s3;

import static io.barnabas.tiering.s3.MockServer.respond;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingCatalog;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.exception.NonRetryableException;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.services.s3.S3Client;

/** The real client against a store and credential services that misbehave. */
@Tag("slow")
@SuppressWarnings("NullAway.Init")
class S3StoreTest {
  private static final Duration PATIENT = Duration.ofHours(1);

  private MockCredentials credentials;

  @BeforeEach
  void mockCredentials(@TempDir Path directory) throws IOException {
    credentials = new MockCredentials(directory);
  }

  @AfterEach
  void restoreProperties() {
    credentials.close();
  }

  private static HttpHandler error(int status, String code) {
    return respond(
        status, "<Error><Code>%s</Code><Message>%s\n!</Message></Error>".formatted(code, code));
  }

  @ParameterizedTest
  @ValueSource(strings = {"profile", "web-identity", "container", "instance"})
  void signsWithTheNamedSourceAndAsksNoOther(String source) throws IOException {
    try (MockServer s3 = new MockServer(respond(204, ""));
        S3Store store = s3.client(source, PATIENT)) {
      assertThat(credentials.asked()).isEmpty();
      store.delete("key");
      assertThat(s3.lastHeader("Authorization")).contains("Credential=" + source + "/");
      assertThat(credentials.asked()).isSubsetOf(source);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"profile", "web-identity", "container", "instance"})
  void aFailingSourceHasNoFallback(String source) throws IOException {
    credentials.refuse();
    if (source.equals("profile")) {
      credentials.setProfile("role_arn=role\ncredential_source=Ec2InstanceMetadata");
    }
    try (MockServer s3 = new MockServer(respond(204, ""));
        S3Store store = s3.client(source, PATIENT)) {
      assertThatIOException().isThrownBy(() -> store.delete("key"));
      assertThat(s3.requests()).isEmpty();
      assertThat(credentials.asked()).isSubsetOf(source);
    }
  }

  @Test
  void repeatsAPlainBodyAfter503() throws IOException {
    List<String> bodies = new CopyOnWriteArrayList<>();
    HttpHandler accept =
        exchange -> {
          bodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
          respond(200, "").handle(exchange);
        };
    try (MockServer s3 = new MockServer(error(503, "ServiceUnavailable"), accept);
        S3Store store = s3.client("profile", PATIENT)) {
      store.put("key", UTF_8.encode("abc"));
      assertThat(bodies).containsExactly("abc");
      assertThat(s3.requests().getLast().getRequestURI()).hasPath("/bucket/tier/key");
      assertThat(s3.lastHeader("Content-MD5")).isEqualTo("kAFQmDzST7DWlj99KOF/cg==");
    }
  }

  @Test
  void errorsNameTheObjectAndTheReasonOnOneLine() throws IOException {
    try (MockServer s3 = new MockServer(error(403, "AccessDenied"), error(404, "NoSuchKey"));
        S3Store store = s3.client("profile", PATIENT)) {
      assertThatIOException()
          .isThrownBy(() -> store.put("key", UTF_8.encode("abc")))
          .withMessageStartingWith("Cannot write s3://bucket/tier/key: AccessDenied\\n!");
      assertThatIOException()
          .isThrownBy(() -> store.get("key", 1))
          .isInstanceOf(NoSuchFileException.class);
      store.delete("key");
    }
  }

  /** The JDK's client drops the body of a response that refuses {@code Expect: 100-continue}. */
  @Test
  void aLargeUploadIsSentWithoutAskingFirstSoThatARefusalHasItsReason() throws IOException {
    try (MockServer s3 = new MockServer(error(403, "AccessDenied"));
        S3Store store = s3.client("profile", PATIENT)) {
      assertThatIOException()
          .isThrownBy(() -> store.put("key", ByteBuffer.allocate(4 << 20)))
          .withMessageContaining("AccessDenied");
      assertThat(s3.requests().getLast().getRequestHeaders()).doesNotContainKey("Expect");
    }
  }

  @ParameterizedTest
  @CsvSource({"true, https://store.invalid/bucket/key", "false, https://bucket.store.invalid/key"})
  void theBucketIsNamedInThePathOrInTheHost(String isPathStyle, URI expected) throws Exception {
    NodeSettings settings =
        SettingCatalog.of(StoreSettings.ALL)
            .parse(
                Map.of(
                    "remote.log.storage.system.enable", "true",
                    "remote.storage.s3.bucket", "bucket",
                    "remote.storage.s3.endpoint", "https://store.invalid",
                    "remote.storage.s3.path.style", isPathStyle,
                    "remote.storage.s3.credentials", "profile"));
    List<URI> sent = new ArrayList<>();
    SdkHttpClient offline =
        new SdkHttpClient() {
          @Override
          public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
            sent.add(request.httpRequest().getUri());
            throw NonRetryableException.create("not sent");
          }

          @Override
          public void close() {}
        };
    try (S3Client s3 = AwsClients.s3(settings.part(S3Options.class), offline)) {
      assertThatThrownBy(() -> s3.deleteObject(object -> object.bucket("bucket").key("key")))
          .hasMessageContaining("not sent");
    }
    assertThat(sent).containsExactly(expected);
  }

  @Test
  void refusesBrokenBodies() throws IOException {
    HttpHandler truncated =
        exchange -> {
          exchange.sendResponseHeaders(200, 10);
          exchange.getResponseBody().write(new byte[5]);
          exchange.getResponseBody().flush();
          throw new IOException("drops the connection");
        };
    try (MockServer s3 =
            new MockServer(truncated, truncated, respond(200, "<ListBucketResult><Con"));
        S3Store store = s3.client("profile", PATIENT)) {
      assertThatIOException().isThrownBy(() -> store.get("key", 10));
      assertThatIOException().isThrownBy(() -> store.read("key", 0, ByteBuffer.allocate(10)));
      assertThatIOException()
          .isThrownBy(() -> store.get("key", 3))
          .withMessageContaining("above 3 bytes");
      assertThatIOException()
          .isThrownBy(() -> store.read("key", 2, ByteBuffer.allocate(2)))
          .withMessageContaining("another range");
      assertThatIOException().isThrownBy(() -> store.list("", ""));
    }
  }

  @Test
  void anEmptyPageOrBodyIsNotTheEndOfAList() throws IOException {
    String page = "<ListBucketResult><IsTruncated>%s</IsTruncated>%s</ListBucketResult>";
    try (MockServer s3 =
            new MockServer(
                respond(
                    200, page.formatted(true, "<NextContinuationToken>t</NextContinuationToken>")),
                respond(200, page.formatted(false, "<Contents><Key>tier/a</Key></Contents>")),
                respond(200, ""));
        S3Store store = s3.client("profile", PATIENT)) {
      assertThat(store.list("", "")).containsExactly("a");
      assertThatIOException().isThrownBy(() -> store.list("", "a"));
    }
  }

  @Test
  void theFolderObjectOfThePrefixIsNotListed() throws IOException {
    String page =
        "<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>tier/</Key>"
            + "</Contents></ListBucketResult>";
    try (MockServer s3 = new MockServer(respond(200, page));
        S3Store store = s3.client("profile", PATIENT)) {
      assertThat(store.list("", "")).isEmpty();
    }
  }

  @Test
  void givesUpAStoreThatStopsSendingOrReceiving() throws IOException {
    HttpHandler stalled =
        exchange -> {
          exchange.sendResponseHeaders(200, 10);
          exchange.getResponseBody().flush();
        };
    try (MockServer s3 = new MockServer(stalled, _ -> {});
        S3Store store = s3.client("profile", Duration.ofMillis(150))) {
      assertThatIOException().isThrownBy(() -> store.get("key", 10));
      // More than the sockets' buffers take.
      assertThatIOException().isThrownBy(() -> store.put("key", ByteBuffer.allocate(12 << 20)));
    }
  }

  @Test
  void closingEndsAWaitingCall() throws IOException {
    CompletableFuture<S3Store> store = new CompletableFuture<>();
    try (MockServer s3 = new MockServer(_ -> store.join().close())) {
      store.complete(s3.client("profile", PATIENT));
      assertThatIOException().isThrownBy(() -> store.join().delete("key"));
    }
  }
}
