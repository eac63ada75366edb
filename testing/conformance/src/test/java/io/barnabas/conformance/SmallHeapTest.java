package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.RawClient;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A node with 128 MiB of heap, whose clients grow each of its structures until they are refused.
 * After each, the node must serve a scrape, and again after SIGKILL. To save time, most loads share
 * a restart, unless {@code -Dheap.restarts=each} is given. Apache Kafka has no such bounds.
 */
class SmallHeapTest {
  private static final long LIMIT_MS = 180_000;
  private static final boolean RESTARTS_AFTER_EACH =
      "each".equals(System.getProperty("heap.restarts"));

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

  private final int consolePort = FreePorts.one();
  private final BrokerProcess node;

  private interface Load {
    void putOn(SmallHeapTest test) throws Exception;
  }

  SmallHeapTest(@TempDir Path directory) throws Exception {
    ClassPaths paths = ClassPaths.ofBuild();
    node =
        BrokerProcess.barnabas(
            paths,
            directory,
            StartCache.options(paths.barnabas(), "-Xmx128m", "-XX:+ExitOnOutOfMemoryError"),
            Map.of(
                "http.listener", "http://127.0.0.1:" + consolePort,
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:ANONYMOUS",
                "group.initial.rebalance.delay.ms", "0",
                "offsets.topic.num.partitions", "1",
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

  /** Each of these fills a share of the heap that one of the others needs, too. */
  static Stream<Named<Load>> loads() {
    return Stream.of(
        named("classic members and ACLs", both(LongRequests::join, LongRequests::acl)),
        named("consumers and quotas", both(LongRequests::consumerHeartbeat, LongRequests::quota)),
        named(
            "topologies and users", both(LongRequests::streamsHeartbeat, LongRequests::scramUser)),
        named(
            "offset metadata",
            test -> test.fillCoordinator(i -> LongRequests.commit("g" + i, "\u0100".repeat(4096)))),
        named("pending offsets", SmallHeapTest::fillPendingOffsets));
  }

  private static Load both(IntFunction<ApiMessage> ofGroups, IntFunction<ApiMessage> ofImage) {
    return test -> {
      test.fillCoordinator(ofGroups);
      test.afterLoad();
      test.fill(ofImage, Errors.POLICY_VIOLATION);
    };
  }

  @ParameterizedTest
  @MethodSource("loads")
  @Tag("soak")
  void oneShareIsFull(Load load) throws Exception {
    load.putOn(this);
    scrapeAndRestart();
  }

  @Test
  void allSharesAreFull() throws Exception {
    fillCoordinator(i -> LongRequests.commit(LongRequests.name(i), ""));
    scrapeAndRestart();
    abortTransactions();
    afterLoad();
    fill(
        i -> LongRequests.produce(null, Requests.batch(1_000_000 + i, 0, 0, "v")),
        Errors.THROTTLING_QUOTA_EXCEEDED);
    scrapeAndRestart();
    fillCoordinator(i -> LongRequests.initProducer(LongRequests.name(i)));
    afterLoad();
    fill(LongRequests::groupConfig, Errors.POLICY_VIOLATION);
    afterLoad();
    fill(i -> LongRequests.topic(i, 500), Errors.POLICY_VIOLATION);
    scrapeAndRestart();

    for (int i = 0; i < 100; i++) {
      assertThat(errors(LongRequests.fetchSession(20))).contains(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }
    afterLoad();
    leaveWaiting(LongRequests.waitingFetch(50));
    leaveWaiting(LongRequests.describeGroups(120));
    leaveWaiting(new ListGroupsRequestData());
    try (RawClient client = RawClient.connect(node.address())) {
      client.send(ApiKeys.DESCRIBE_GROUPS, 5, LongRequests.describeGroups(2_000));
      assertThat(client.receiveFrame()).as("the response to a request of 64 MB").isEmpty();
    }
    assertThat(errors(LongRequests.commit(LongRequests.name(0), ""))).isEmpty();
    scrapeAndRestart();
  }

  @Test
  void aRepeatedNameIsDescribedOnce() throws Exception {
    assertThat(errors(LongRequests.commit("g", ""))).isEmpty();
    OffsetFetchRequestData.OffsetFetchRequestGroup all =
        new OffsetFetchRequestData.OffsetFetchRequestGroup().setGroupId("g").setTopics(null);
    ApiMessage offsets = new OffsetFetchRequestData().setGroups(Collections.nCopies(1_000, all));
    assertThat(((OffsetFetchResponseData) call(offsets)).groups()).hasSize(1);
    ApiMessage groups = new DescribeGroupsRequestData().setGroups(List.of("g", "g"));
    assertThat(((DescribeGroupsResponseData) call(groups)).groups()).hasSize(1);
  }

  private InitProducerIdResponseData initProducer() throws IOException {
    return (InitProducerIdResponseData) call(LongRequests.initProducer(LongRequests.TOPIC));
  }

  private void fillPendingOffsets() throws IOException {
    InitProducerIdResponseData producer = initProducer();
    fillCoordinator(i -> LongRequests.commitInTransaction(i, producer));
  }

  /** More in each partition than its log keeps in the heap. */
  private void abortTransactions() throws Exception {
    String id = LongRequests.TOPIC;
    InitProducerIdResponseData producer = initProducer();
    ApiMessage ending = new ListTransactionsRequestData().setStateFilters(List.of("PrepareAbort"));
    for (short epoch = producer.producerEpoch(); epoch < 50; epoch++) {
      MemoryRecords batch =
          MemoryRecords.withTransactionalRecords(
              Compression.NONE, producer.producerId(), epoch, 0, Requests.records("v"));
      assertThat(errors(LongRequests.produce(id, batch))).isEmpty();
      EndTxnRequestData abort = new EndTxnRequestData().setTransactionalId(id).setCommitted(false);
      assertThat(errors(abort.setProducerId(producer.producerId()).setProducerEpoch(epoch)))
          .isEmpty();
      Await.until(
          "the markers are written",
          LIMIT_MS,
          () -> ((ListTransactionsResponseData) call(ending)).transactionStates().isEmpty());
    }
  }

  private void fillCoordinator(IntFunction<ApiMessage> requests) throws IOException {
    fill(requests, Errors.COORDINATOR_NOT_AVAILABLE);
  }

  /** Sends requests until one is refused. Some must succeed before. */
  private void fill(IntFunction<ApiMessage> requests, Errors refusal) throws IOException {
    assertThat(errors(requests.apply(0))).isEmpty();
    Set<Errors> errors = Set.of();
    for (int i = 1; i < MAX_REQUESTS && errors.isEmpty(); i++) {
      errors = errors(requests.apply(i));
    }
    assertThat(errors).containsExactly(refusal);
  }

  /** Many clients send a request and read nothing, while the node serves a scrape. */
  private void leaveWaiting(ApiMessage request) throws Exception {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    List<RawClient> clients = new ArrayList<>();
    try {
      for (int i = 0; i < 40; i++) {
        clients.add(RawClient.connect(node.address()));
        clients.getLast().send(api, version(api), request);
      }
      scrape();
    } finally {
      for (RawClient client : clients) {
        client.close();
      }
    }
    if (RESTARTS_AFTER_EACH) {
      scrapeAndRestart();
    }
  }

  private static short version(ApiKeys api) {
    return VERSIONS.getOrDefault(api, (int) api.latestVersion(false)).shortValue();
  }

  private ApiMessage call(ApiMessage request) throws IOException {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    try (RawClient client = RawClient.connect(node.address())) {
      return client.call(api, version(api), request, ApiMessage.class);
    } catch (IOException e) {
      throw new IOException("No response to " + api + ". The node says: " + node.lastLine(), e);
    }
  }

  private Set<Errors> errors(ApiMessage request) throws IOException {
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

  private void afterLoad() throws Exception {
    if (RESTARTS_AFTER_EACH) {
      scrapeAndRestart();
    } else {
      scrape();
    }
  }

  private void scrapeAndRestart() throws Exception {
    scrape();
    node.kill();
    node.restart();
    awaitCoordinators();
    scrape();
  }

  /** Fails if the page breaks off before its last chunk. */
  private void scrape() throws IOException {
    URI page = URI.create("http://127.0.0.1:" + consolePort + "/metrics");
    try (InputStream body = page.toURL().openStream()) {
      assertThat(body.transferTo(OutputStream.nullOutputStream())).isBetween(1L, 32L << 20);
    } catch (IOException e) {
      throw new IOException("No scrape. The node says: " + node.lastLine(), e);
    }
  }
}
