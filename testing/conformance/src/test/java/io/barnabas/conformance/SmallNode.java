package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.RawClient;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A node with 128 MiB of heap for each test, and ways to fill it. */
abstract class SmallNode {
  static final long LIMIT_MS = 180_000;

  /** Without a bound, so many requests of any kind here fill the heap. */
  private static final int MAX_REQUESTS = 5_000;

  /** The newest versions in which these APIs name their topics. */
  private static final Map<ApiKeys, Integer> VERSIONS =
      Map.of(
          ApiKeys.OFFSET_COMMIT,
          9,
          ApiKeys.TXN_OFFSET_COMMIT,
          5,
          ApiKeys.FETCH,
          12,
          ApiKeys.PRODUCE,
          12);

  final int consolePort = FreePorts.one();
  final BrokerProcess node;

  SmallNode(Path directory, String... jvmOptions) throws Exception {
    ClassPaths paths = ClassPaths.ofBuild();
    node =
        BrokerProcess.barnabas(
            paths,
            directory,
            Stream.concat(
                    StartCache.options(paths.barnabas(), "-Xmx128m", "-XX:+ExitOnOutOfMemoryError")
                        .stream(),
                    Stream.of(jvmOptions))
                .toList(),
            Map.of(
                "http.listener", "http://127.0.0.1:" + consolePort,
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:ANONYMOUS",
                "group.initial.rebalance.delay.ms", "0",
                "group.share.max.release.backoff.ms", "3600000",
                "log.retention.ms", "-1",
                "offsets.topic.num.partitions", "1",
                "share.coordinator.state.topic.num.partitions", "1",
                "transaction.state.log.num.partitions", "1"));
  }

  @BeforeEach
  void createTopics() throws Exception {
    assertThat(errors(LongRequests.topic(LongRequests.TOPIC, LongRequests.PARTITIONS))).isEmpty();
    awaitCoordinators();
  }

  @AfterEach
  void stop() throws InterruptedException {
    node.kill();
    node.close();
  }

  void fillCoordinator(IntFunction<ApiMessage> requests) throws IOException {
    fill(requests, Errors.COORDINATOR_NOT_AVAILABLE);
  }

  /** Sends requests until one is refused. Some must succeed before. */
  void fill(IntFunction<ApiMessage> requests, Errors refusal) throws IOException {
    assertThat(errors(requests.apply(0))).isEmpty();
    Set<Errors> errors = Set.of();
    for (int i = 1; i < MAX_REQUESTS && errors.isEmpty(); i++) {
      errors = errors(requests.apply(i));
    }
    assertThat(errors).containsExactly(refusal);
  }

  static short version(ApiKeys api) {
    return VERSIONS.getOrDefault(api, (int) api.latestVersion(false)).shortValue();
  }

  ApiMessage call(ApiMessage request) throws IOException {
    try (RawClient client = RawClient.connect(node.address())) {
      return call(client, request);
    }
  }

  ApiMessage call(RawClient client, ApiMessage request) throws IOException {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    try {
      return client.call(api, version(api), request, ApiMessage.class);
    } catch (IOException e) {
      throw new IOException("No response to " + api + ". The node says: " + node.lastLine(), e);
    }
  }

  Set<Errors> errors(ApiMessage request) throws IOException {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    var bytes = MessageUtil.toByteBufferAccessor(call(request), version(api));
    Set<Errors> errors =
        new HashSet<>(
            AbstractResponse.parseResponse(api, bytes, version(api)).errorCounts().keySet());
    errors.remove(Errors.NONE);
    return errors;
  }

  private void awaitCoordinators() throws Exception {
    Await.until(
        "the coordinators are loaded",
        LIMIT_MS,
        () ->
            errors(findCoordinator(CoordinatorType.GROUP)).isEmpty()
                && errors(findCoordinator(CoordinatorType.TRANSACTION)).isEmpty()
                && errors(new ListGroupsRequestData()).isEmpty()
                && errors(new ListTransactionsRequestData()).isEmpty());
  }

  private static ApiMessage findCoordinator(CoordinatorType type) {
    return new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.of("k"));
  }

  void scrapeAndRestart() throws Exception {
    scrape();
    node.kill();
    node.restart();
    awaitCoordinators();
    scrape();
  }

  /** Fails if the page breaks off before its last chunk. */
  void scrape() throws IOException {
    URI page = URI.create("http://127.0.0.1:" + consolePort + "/metrics");
    try (InputStream body = page.toURL().openStream()) {
      assertThat(body.transferTo(OutputStream.nullOutputStream())).isBetween(1L, 32L << 20);
    } catch (IOException e) {
      throw new IOException("No scrape. The node says: " + node.lastLine(), e);
    }
  }
}
