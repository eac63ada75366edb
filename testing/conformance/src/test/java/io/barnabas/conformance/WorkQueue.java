package io.barnabas.conformance;

import io.barnabas.conformance.Subject.Topic;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A new share group with a new topic of one partition. Closing it closes its clients. */
final class WorkQueue implements AutoCloseable {
  static final int LIMIT_MS = 60_000;

  /** Longer than any test, so that no record comes again because its lock has run out. */
  static final int LOCK_MS = 900_000;

  private final Subject subject;
  private final Admin admin;
  private final String group;
  private final Topic topic;
  private final List<Closeable> clients = new ArrayList<>();

  /** A group that starts at the earliest offset, unless its settings, name=value, say otherwise. */
  WorkQueue(Subject subject, String... settings) throws Exception {
    this.subject = subject;
    admin = subject.admin();
    group = subject.newTopicName() + "-queue";
    List<String> all = new ArrayList<>();
    all.add("share.auto.offset.reset=earliest");
    all.add("share.record.lock.duration.ms=" + LOCK_MS);
    all.addAll(List.of(settings));
    configure(all);
    // A broker that serves the topic has also applied the group's settings.
    topic = subject.newTopic(1, Map.of());
  }

  private void configure(List<String> settings) throws Exception {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    Map<String, AlterConfigOp> changes = new TreeMap<>();
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      changes.put(
          parts[0],
          new AlterConfigOp(new ConfigEntry(parts[0], parts[1]), AlterConfigOp.OpType.SET));
    }
    admin.incrementalAlterConfigs(Map.of(resource, changes.values())).all().get();
  }

  Admin admin() {
    return admin;
  }

  String group() {
    return group;
  }

  Topic topic() {
    return topic;
  }

  TopicPartition partition() {
    return new TopicPartition(topic.name(), 0);
  }

  /** Appends one batch of years-old records, "job 0" and so on. */
  void append(int records) throws IOException {
    subject.append(
        topic, IntStream.range(0, records).mapToObj(i -> "job " + i).toArray(String[]::new));
  }

  /** Appends one record with this timestamp. */
  void appendAt(long timestampMs) throws IOException {
    subject.append(
        topic,
        0,
        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(timestampMs, new byte[1])));
  }

  /** A member that has not joined, and has no share session. */
  RawShareMember stranger() throws IOException {
    RawShareMember member = new RawShareMember(subject.connect(), group, topic);
    clients.add(member);
    return member;
  }

  /** A member that is assigned the partition. Its first fetch opens its share session. */
  RawShareMember member() throws Exception {
    RawShareMember member = stranger();
    member.join();
    return member;
  }

  /** A consumer that is subscribed to the topic. */
  KafkaShareConsumer<String, String> consumer(Map<String, String> settings) {
    Map<String, Object> config = new HashMap<>(settings);
    config.put("bootstrap.servers", subject.broker().bootstrapServers());
    config.put("group.id", group);
    // Acknowledgements queue behind a waiting fetch.
    config.put("fetch.max.wait.ms", 50);
    config.put("enable.metrics.push", false);
    KafkaShareConsumer<String, String> consumer =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    clients.add(consumer);
    consumer.subscribe(List.of(topic.name()));
    return consumer;
  }

  /** What the admin client lists of the partition. */
  Optional<SharePartitionOffsetInfo> offsets() throws Exception {
    return Optional.ofNullable(
        admin
            .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
            .partitionsToOffsetInfo(group)
            .get()
            .get(partition()));
  }

  void awaitLag(long lag) throws Exception {
    Await.until(
        "a lag of " + lag,
        LIMIT_MS,
        () -> offsets().flatMap(SharePartitionOffsetInfo::lag).equals(Optional.of(lag)));
  }

  @Override
  public void close() throws IOException {
    try (admin) {
      for (Closeable client : clients) {
        client.close();
      }
    }
  }
}
