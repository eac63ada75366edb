package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/**
 * A queue whose dead letters a test writes itself, which is quicker than rejecting records.
 *
 * @param name of the share group and of its topic
 */
record PlantedDeadLetters(String name) {
  /** Creates the group, and both topics with one partition. */
  static PlantedDeadLetters create(Admin admin, String name, Map<String, String> ofSource)
      throws Exception {
    PlantedDeadLetters queue = new PlantedDeadLetters(name);
    NewTopic letters =
        new NewTopic(queue.topic(), 1, (short) 1)
            .configs(Map.of("errors.deadletterqueue.group.enable", "true"));
    admin
        .createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(ofSource), letters))
        .all()
        .get();
    ConfigEntry setting = new ConfigEntry("errors.deadletterqueue.topic.name", queue.topic());
    admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.GROUP, name),
                List.of(new AlterConfigOp(setting, AlterConfigOp.OpType.SET))))
        .all()
        .get();
    admin.alterShareGroupOffsets(name, Map.of(new TopicPartition(name, 0), 0L)).all().get();
    return queue;
  }

  String topic() {
    return "dlq." + name;
  }

  /** The dead letter of an offset. Without a copy, it has neither a key nor a value. */
  ProducerRecord<String, String> letter(long offset, @Nullable String copy) {
    ProducerRecord<String, String> letter =
        new ProducerRecord<>(topic(), copy == null ? null : "key", copy);
    Map.of(
            "group",
            name,
            "topic",
            name,
            "partition",
            "0",
            "offset",
            "" + offset,
            "transaction",
            "none")
        .forEach(
            (key, value) -> letter.headers().add("__dlq.errors." + key, value.getBytes(UTF_8)));
    return letter;
  }
}
