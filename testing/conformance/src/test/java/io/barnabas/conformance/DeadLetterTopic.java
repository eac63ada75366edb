package io.barnabas.conformance;

import static io.barnabas.conformance.WorkQueue.LIMIT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.conformance.Subject.Topic;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.Record;

/** A topic for dead letters, with a name that no other test uses. */
final class DeadLetterTopic {
  static final String COPY = "errors.deadletterqueue.copy.record.enable=true";

  private final Subject subject;
  private final String name;

  DeadLetterTopic(Subject subject) {
    this.subject = subject;
    name = "dlq." + subject.newTopicName();
  }

  /** The group setting that names it. */
  String setting() {
    return "errors.deadletterqueue.topic.name=" + name;
  }

  void create(Map<String, String> configs) throws Exception {
    Map<String, String> all = new HashMap<>(configs);
    all.put("errors.deadletterqueue.group.enable", "true");
    subject.newTopic(name, 1, all);
  }

  /** Its records, once it has so many. It must have no more. */
  List<Record> await(int count) throws Exception {
    Topic topic = subject.awaitTopic(name, 1);
    Await.until(count + " dead letters", LIMIT_MS, () -> subject.records(topic, 0).size() >= count);
    List<Record> records = subject.records(topic, 0);
    assertThat(records).hasSize(count);
    return records;
  }

  /** As name=value, in their order. */
  static List<String> headers(Record record) {
    return Stream.of(record.headers())
        .map(header -> header.key() + "=" + new String(header.value(), StandardCharsets.UTF_8))
        .toList();
  }
}
