package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.barnabas.harness.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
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
class SmallHeapTest extends SmallNode {
  private static final boolean RESTARTS_AFTER_EACH =
      "each".equals(System.getProperty("heap.restarts"));

  interface Load {
    void putOn(SmallHeapTest test) throws Exception;
  }

  SmallHeapTest(@TempDir Path directory) throws Exception {
    super(directory);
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
  @Tag("soak")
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

  private void afterLoad() throws Exception {
    if (RESTARTS_AFTER_EACH) {
      scrapeAndRestart();
    } else {
      scrape();
    }
  }
}
