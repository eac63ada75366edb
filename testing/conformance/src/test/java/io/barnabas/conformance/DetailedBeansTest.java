package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.conformance.Subject.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The MBeans by topic, partition and request, which agents such as Datadog's read. */
@OnEverySubject
@Tag("slow")
class DetailedBeansTest {
  private static final String TRAFFIC = "server:type=BrokerTopicMetrics,name=";
  private static final String REQUESTS = "network:type=RequestMetrics,name=";
  private static final String PURGATORY =
      "server:type=DelayedOperationPurgatory,name=PurgatorySize,delayedOperation=";
  private static final String HISTOGRAM =
      "50thPercentile double of Double, 75thPercentile double of Double,"
          + " 95thPercentile double of Double, 98thPercentile double of Double,"
          + " 999thPercentile double of Double, 99thPercentile double of Double,"
          + " Count long of Long, Max double of Double, Mean double of Double,"
          + " Min double of Double, StdDev double of Double, objectName()";

  private final Subject subject;

  DetailedBeansTest(Subject subject) {
    this.subject = subject;
  }

  @Test
  void thoseOfATopicAndItsPartitionsComeAndGoWithIt() throws Exception {
    Topic topic = subject.newTopic(1, Map.of("max.message.bytes", "1000"));
    subject.append(topic, "one", "two");
    refuseALargeRecord(topic);
    long bytes = Requests.batch("one", "two").sizeInBytes();
    String ofTopic = ",topic=" + topic.name();
    String log = "log:type=Log,name=%s" + ofTopic + ",partition=0";
    String partition = "cluster:type=Partition,name=%s" + ofTopic + ",partition=0";
    try (BrokerBeans beans = BrokerBeans.of(subject.broker());
        Admin admin = subject.admin()) {
      assertThat(beans.attribute(TRAFFIC + "BytesInPerSec" + ofTopic, "Count")).isEqualTo(bytes);
      assertThat(beans.attribute(TRAFFIC + "MessagesInPerSec" + ofTopic, "Count")).isEqualTo(2L);
      assertThat((long) beans.attribute(TRAFFIC + "BytesRejectedPerSec" + ofTopic, "Count"))
          .isBetween(2_000L, 2_100L);
      assertThat(beans.offer(TRAFFIC + "BytesInPerSec" + ofTopic))
          .isEqualTo(MetricsTest.offer("bytes"));
      Await.until(
          "the rate has the first records",
          60_000,
          () ->
              (double) beans.attribute(TRAFFIC + "BytesInPerSec" + ofTopic, "FifteenMinuteRate")
                  > 0);
      assertValues(
          beans,
          log,
          Map.of("Size", bytes, "LogStartOffset", 0L, "LogEndOffset", 2L, "NumLogSegments", 1));
      assertValues(
          beans,
          partition,
          Map.of(
              "ReplicasCount",
              1,
              "InSyncReplicasCount",
              1,
              "UnderReplicated",
              0,
              "UnderMinIsr",
              0,
              "AtMinIsr",
              1,
              "LastStableOffsetLag",
              0L));

      admin.deleteTopics(List.of(topic.name())).all().get();
      Await.until(
          "the MBeans are gone", 60_000, () -> !beans.has("*:topic=" + topic.name() + ",*"));
    }
  }

  private static void assertValues(BrokerBeans beans, String name, Map<String, Number> expected)
      throws Exception {
    for (Map.Entry<String, Number> each : expected.entrySet()) {
      assertThat(beans.attribute(name.replace("%s", each.getKey()), "Value"))
          .as(each.getKey())
          .isEqualTo(each.getValue());
    }
  }

  private void refuseALargeRecord(Topic topic) {
    Map<String, Object> config = Map.of("bootstrap.servers", subject.broker().bootstrapServers());
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      var record = new ProducerRecord<String, String>(topic.name(), "x".repeat(2_000));
      assertThatThrownBy(() -> producer.send(record).get())
          .hasCauseInstanceOf(RecordTooLargeException.class);
    }
  }

  @Test
  void requestsHaveTimesCountsAndErrors() throws Exception {
    Topic topic = subject.newTopic(1, Map.of("max.message.bytes", "1000", "flush.messages", "1"));
    subject.append(topic, "one");
    refuseALargeRecord(topic);
    try (BrokerBeans beans = BrokerBeans.of(subject.broker())) {
      for (String time :
          List.of("Total", "Local", "Remote", "RequestQueue", "ResponseQueue", "ResponseSend")) {
        for (String request : List.of("Produce", "FetchConsumer", "FetchFollower", "Metadata")) {
          String name = REQUESTS + time + "TimeMs,request=" + request;
          beans.await(name);
          assertThat(beans.offer(name)).as(name).isEqualTo(HISTOGRAM);
        }
      }
      assertThat((double) beans.attribute(REQUESTS + "TotalTimeMs,request=Produce", "Max"))
          .isPositive();
      for (String name :
          List.of(
              "RequestsPerSec,request=Produce,version=13",
              "ErrorsPerSec,request=Produce,error=MESSAGE_TOO_LARGE")) {
        assertThat((long) beans.attribute(REQUESTS + name, "Count")).isPositive();
        assertThat(beans.offer(REQUESTS + name)).isEqualTo(MetricsTest.offer("requests"));
      }
      String flushes = "log:type=LogFlushStats,name=LogFlushRateAndTimeMs";
      // Barnabas counts the journal's writes, and a new node is still creating its journal.
      Await.until(
          "a flush is counted",
          60_000,
          () -> {
            subject.append(topic, "more");
            return (long) beans.attribute(flushes, "Count") > 0;
          });
      assertThat(beans.offer(flushes))
          .contains(
              "99thPercentile double",
              "EventType String=calls",
              "OneMinuteRate double",
              "LatencyUnit TimeUnit=MILLISECONDS",
              "RateUnit TimeUnit=SECONDS");
    }
  }

  @Test
  void aWaitingFetchIsInThePurgatory() throws Exception {
    Topic topic = subject.newTopic(1, Map.of());
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers", subject.broker().bootstrapServers(), "fetch.max.wait.ms", 2_000);
    try (BrokerBeans beans = BrokerBeans.of(subject.broker());
        var consumer =
            new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(new TopicPartition(topic.name(), 0)));
      Await.until(
          "the fetch waits",
          60_000,
          () ->
              consumer.poll(Duration.ofMillis(50)).isEmpty()
                  && (int) beans.attribute(PURGATORY + "Fetch", "Value") > 0);
      assertThat(beans.attribute(PURGATORY + "Produce", "Value")).isEqualTo(0);
    }
  }

  @Test
  void strimzisDashboardsFindTheQuorumTheListenersAndTheFetchers() throws Exception {
    try (BrokerBeans beans = BrokerBeans.of(subject.broker())) {
      assertThat(beans.attribute("server:type=raft-metrics", "current-state")).isEqualTo("leader");
      assertThat(
              ((Number) beans.attribute("server:type=raft-metrics", "current-leader")).intValue())
          .isOne();
      for (String name :
          List.of(
              "current-vote",
              "current-epoch",
              "high-watermark",
              "log-end-offset",
              "append-records-rate",
              "fetch-records-rate",
              "commit-latency-avg")) {
        assertThat(beans.attribute("server:type=raft-metrics", name)).isInstanceOf(Number.class);
      }
      for (String name : List.of("request", "response", "incoming-byte", "outgoing-byte")) {
        assertThat(beans.attribute("server:type=raft-channel-metrics", name + "-total"))
            .isInstanceOf(Number.class);
      }
      String sockets = "server:type=socket-server-metrics,listener=PLAINTEXT,networkProcessor=0";
      assertThat(beans.attribute(sockets, "connection-count")).isInstanceOf(Number.class);
      String fetchers = "server:type=ReplicaFetcherManager,name=%s,clientId=Replica";
      assertValues(beans, fetchers, Map.of("MaxLag", 0L, "MinFetchRate", 0.0));
    }
  }
}
