package io.barnabas.chaos.everything;

import io.barnabas.chaos.clients.ShrinkingTopic;
import io.barnabas.chaos.clients.Workload;
import io.barnabas.harness.Configs;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;

/**
 * An operator who works through the faults, and sometimes does a thing twice. A refusal leaves an
 * errand half done.
 */
final class Errands implements Runnable {
  private static final int MOST_PAUSE_MS = 3_000;
  private static final int MOST_OUTAGE_MS = 6_000;

  private enum Errand {
    CHANGE_SETTINGS,
    ADD_PARTITIONS,
    RECREATE_TOPIC,
    TRIM,
    MOVE_BETWEEN_DISKS,
    PAUSE_MIRROR,
    RESTART_STORE
  }

  /** What the errands are about. */
  record Subjects(Bucket bucket, Mirrors mirrors, ShrinkingTopic trimmed, ScratchTopic scratch) {}

  private final Admin admin;
  private final Workload work;
  private final Subjects subjects;
  private final Tally tally;
  private final Random random;

  Errands(Admin admin, Workload work, Subjects subjects, Tally tally) {
    this.admin = admin;
    this.work = work;
    this.subjects = subjects;
    this.tally = tally;
    random = new Random(work.seed() * 59);
  }

  @Override
  public void run() {
    List<Errand> due = new ArrayList<>();
    try {
      while (!work.stopped().get()) {
        if (due.isEmpty()) {
          due.addAll(List.of(Errand.values()));
          Collections.shuffle(due, random);
        }
        Errand errand = due.removeLast();
        attempt(errand);
        if (random.nextInt(4) == 0) {
          attempt(errand);
        }
        Thread.sleep(random.nextInt(MOST_PAUSE_MS));
        subjects.scratch().settle();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void attempt(Errand errand) throws IOException, InterruptedException {
    String label = "operator: " + errand.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    tally.expect(label);
    try {
      switch (errand) {
        case CHANGE_SETTINGS -> changeSettings();
        case ADD_PARTITIONS -> subjects.scratch().addPartitions(random);
        case RECREATE_TOPIC -> subjects.scratch().recreate();
        case TRIM -> subjects.trimmed().trim(admin, random);
        case MOVE_BETWEEN_DISKS -> moveBetweenDisks();
        case PAUSE_MIRROR -> pauseMirror();
        case RESTART_STORE -> restartStore();
      }
      tally.add(label, 1);
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      tally.add(label + ", refused: " + cause.getClass().getSimpleName(), 1);
    }
  }

  /** Uploads are switched off for one turn in three. */
  private void changeSettings() throws InterruptedException, ExecutionException {
    boolean isOff = random.nextInt(3) == 0;
    Configs.set(
        admin,
        ConfigResource.Type.TOPIC,
        any(subjects.bucket().tiered()),
        Map.of(
            "remote.log.copy.disable", Boolean.toString(isOff),
            "local.retention.ms", isOff ? "-2" : Integer.toString(1_000 + random.nextInt(8_000)),
            "segment.ms", Integer.toString(4_000 + random.nextInt(12_000))));
  }

  private void moveBetweenDisks() throws InterruptedException, ExecutionException {
    TopicPartition id = any(work.parts().ids());
    TopicPartitionInfo partition =
        admin.describeTopics(List.of(id.topic())).allTopicNames().get().values().stream()
            .flatMap(topic -> topic.partitions().stream())
            .filter(each -> each.partition() == id.partition())
            .findFirst()
            .orElseThrow();
    int node = any(partition.replicas().stream().map(Node::id).toList());
    admin
        .alterReplicaLogDirs(
            Map.of(
                new TopicPartitionReplica(id.topic(), id.partition(), node),
                any(subjects.bucket().around().logDirectories(node))))
        .all()
        .get();
  }

  private void pauseMirror() throws IOException, InterruptedException, ExecutionException {
    if (!subjects.mirrors().tell("pause") || !subjects.mirrors().tell("resume")) {
      throw new ExecutionException(new IOException("the mirror's command failed"));
    }
  }

  private void restartStore() throws IOException, InterruptedException {
    subjects.bucket().around().store().kill();
    Thread.sleep(random.nextInt(MOST_OUTAGE_MS));
    subjects.bucket().around().store().restart();
  }

  /** After the faults: deletes the scratch topic, and switches all uploads on. */
  void tidyUp() throws IOException, InterruptedException {
    Until.holds(
        "the operator's changes are undone",
        () -> {
          subjects.scratch().delete();
          for (String topic : subjects.bucket().tiered()) {
            Configs.set(
                admin,
                ConfigResource.Type.TOPIC,
                topic,
                Map.of("remote.log.copy.disable", "false", "local.retention.ms", "1000"));
          }
          return true;
        });
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
