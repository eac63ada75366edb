package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.conformance.Subject.Topic;
import io.barnabas.harness.RawClient;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Monitoring tools find the MBeans that their published files name, with Kafka's types. */
@OnEverySubject
@Tag("slow")
class MonitoredBeansTest {
  private final Subject subject;

  MonitoredBeansTest(Subject subject) {
    this.subject = subject;
  }

  @Test
  void eachListedAttributeExistsWithItsType() throws Exception {
    // Kafka creates some MBeans only with the first flush, read or expired fetch.
    Topic topic = subject.newTopic(1, Map.of("flush.messages", "1"));
    subject.append(topic, "one");
    assertThat(subject.read(topic)).containsExactly("one");
    fetchUntilExpiry(topic, 1);
    List<String> expected;
    try (InputStream in = getClass().getResourceAsStream("monitored-mbeans.txt")) {
      expected =
          new String(Objects.requireNonNull(in).readAllBytes(), UTF_8)
              .replace("{topic}", topic.name())
              .lines()
              .filter(line -> !line.isEmpty() && !line.startsWith("#"))
              .toList();
    }
    List<String> found = new ArrayList<>();
    try (BrokerBeans beans = BrokerBeans.of(subject.broker())) {
      for (String line : expected) {
        List<String> words = List.of(line.split(" ", -1));
        StringBuilder text = new StringBuilder(words.getFirst());
        for (String word : words.subList(1, words.size())) {
          String attribute = word.substring(0, word.indexOf(':'));
          Object value = beans.attribute(words.getFirst(), attribute);
          text.append(" %s:%s".formatted(attribute, value.getClass().getSimpleName()));
        }
        found.add(text.toString());
      }
    }
    assertThat(found).isNotEmpty().containsExactlyElementsOf(expected);
  }

  private void fetchUntilExpiry(Topic topic, long endOffset) throws Exception {
    try (RawClient client = subject.connect()) {
      var fetch = Requests.fetch(topic, 0, endOffset).setMaxWaitMs(10);
      client.call(ApiKeys.FETCH, 17, fetch, FetchResponseData.class);
    }
  }

  @Test
  void aFetchWithoutRecordsIsCountedWhenItExpires() throws Exception {
    Topic topic = subject.newTopic(1, Map.of());
    String name = "server:type=DelayedFetchMetrics,name=ExpiresPerSec,fetcherType=consumer";
    fetchUntilExpiry(topic, 0);
    try (BrokerBeans beans = BrokerBeans.of(subject.broker())) {
      long before = (long) beans.attribute(name, "Count");
      fetchUntilExpiry(topic, 0);
      Await.until(
          "the fetch is counted", 60_000, () -> (long) beans.attribute(name, "Count") > before);
    }
  }

  @Test
  void aGroupIsCountedByItsProtocolAndState() throws Exception {
    Topic topic = subject.newTopic(1, Map.of());
    var offsets = Map.of(new TopicPartition(topic.name(), 0), new OffsetAndMetadata(0));
    try (Admin admin = subject.admin();
        BrokerBeans beans = BrokerBeans.of(subject.broker())) {
      admin.alterConsumerGroupOffsets(topic.name(), offsets).all().get();
      String empty = "coordinator.group:type=GroupMetadataManager,name=NumGroupsEmpty";
      String classic = "server:type=group-coordinator-metrics,protocol=classic";
      Await.until(
          "the group is counted",
          120_000,
          () ->
              (long) beans.attribute(empty, "Value") > 0
                  && (long) beans.attribute(classic, "group-count") > 0);
    }
  }
}
