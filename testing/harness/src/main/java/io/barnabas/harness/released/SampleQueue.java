package io.barnabas.harness.released;

import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.Configs;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A share group with accepted, released, rejected and waiting records, named after their fates. */
public final class SampleQueue {
  public static final String GROUP = "workers";
  static final String JOBS = "jobs";
  static final String DEAD_LETTERS = "dlq.jobs";

  private SampleQueue() {}

  /** Writes it to a cluster whose nodes each get a replica. */
  static void write(String servers, int nodes)
      throws IOException, InterruptedException, ExecutionException {
    Map<String, String> ofDeadLetters =
        Map.of("retention.ms", "-1", "errors.deadletterqueue.group.enable", "true");
    SampleData.writeKeys(servers, nodes, DEAD_LETTERS, ofDeadLetters, List.of());
    List<String> jobs = List.of("accepted", "rejected", "released", "accepted");
    SampleData.writeKeys(servers, nodes, JOBS, Map.of("retention.ms", "-1"), jobs);
    configure(servers);
    try (KafkaShareConsumer<String, String> worker = worker(servers)) {
      List<ConsumerRecord<String, String>> held = new ArrayList<>();
      Until.holds(
          "the jobs are delivered",
          () -> {
            worker.poll(Duration.ofMillis(100)).forEach(held::add);
            return held.size() == jobs.size();
          });
      for (ConsumerRecord<String, String> job : held) {
        switch (job.key()) {
          case "accepted" -> worker.acknowledge(job, AcknowledgeType.ACCEPT);
          case "rejected" -> worker.acknowledge(job, AcknowledgeType.REJECT);
          // Closing releases it. An earlier release would let the client fetch it again.
          default -> {}
        }
      }
      for (Optional<KafkaException> error : worker.commitSync().values()) {
        if (error.isPresent()) {
          throw error.get();
        }
      }
    }
    SampleData.append(servers, JOBS, List.of("waiting"));
    Until.holds("the dead letter is finished", () -> startOffset(servers) == 2);
  }

  private static void configure(String servers) throws InterruptedException, ExecutionException {
    Map<String, String> settings =
        Map.of(
            "share.auto.offset.reset", "earliest",
            "errors.deadletterqueue.topic.name", DEAD_LETTERS,
            "errors.deadletterqueue.copy.record.enable", "true");
    try (Admin admin = ClientAccess.open(servers).admin()) {
      Configs.set(admin, ConfigResource.Type.GROUP, GROUP, settings);
    }
  }

  private static long startOffset(String servers) throws InterruptedException, ExecutionException {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      return admin
          .listShareGroupOffsets(Map.of(GROUP, new ListShareGroupOffsetsSpec()))
          .partitionsToOffsetInfo(GROUP)
          .get()
          .values()
          .iterator()
          .next()
          .startOffset();
    }
  }

  /** Accepts jobs up to an offset. Returns the offset, key and delivery count of each. */
  public static List<String> work(String servers, long lastOffset)
      throws IOException, InterruptedException {
    List<String> done = new ArrayList<>();
    try (KafkaShareConsumer<String, String> worker = worker(servers)) {
      Until.holds(
          "the last job is delivered",
          () -> {
            boolean hasLast = false;
            for (ConsumerRecord<String, String> job : worker.poll(Duration.ofMillis(100))) {
              short count = job.deliveryCount().orElseThrow();
              done.add("%s %s, delivery %s".formatted(job.offset(), job.key(), count));
              worker.acknowledge(job);
              hasLast |= job.offset() == lastOffset;
            }
            return hasLast;
          });
    }
    return done;
  }

  private static KafkaShareConsumer<String, String> worker(String servers) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            servers,
            "group.id",
            GROUP,
            "share.acknowledgement.mode",
            "explicit",
            "fetch.max.wait.ms",
            "10");
    KafkaShareConsumer<String, String> worker =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    worker.subscribe(List.of(JOBS));
    return worker;
  }
}
