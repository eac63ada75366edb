package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.queues.Redriver;
import io.barnabas.console.ConsoleSettings;
import io.barnabas.server.Node;
import io.barnabas.world.real.RealWorld;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A redrive beside forged dead letters, and beside another redrive. */
@Timeout(120)
@Tag("slow")
class RedriveSafetyTest {
  @TempDir private static Path directory;
  private static Node node;
  private static String address;
  private static Terminal terminal;
  private static Producer<String, String> producer;

  @BeforeAll
  static void start() throws Exception {
    Map<String, String> settings =
        Map.of(
            "listeners", "PLAINTEXT://127.0.0.1:0",
            "log.dirs", directory.resolve("data").toString(),
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:ANONYMOUS",
            "offsets.topic.num.partitions", "1",
            "share.coordinator.state.topic.num.partitions", "1");
    node = Node.start(RealWorld.create(), ConsoleSettings.CATALOG.parse(settings));
    assertThat(node.awaitReady()).isTrue();
    address = "127.0.0.1:" + node.addresses().getFirst().getPort();
    terminal = new Terminal("-b " + address);
    producer =
        new KafkaProducer<>(client(Map.of()), new StringSerializer(), new StringSerializer());
  }

  @AfterAll
  static void stop() {
    producer.close();
    node.close();
  }

  private static Map<String, Object> client(Map<String, String> more) {
    Map<String, Object> all = new HashMap<>(more);
    all.put("bootstrap.servers", address);
    return all;
  }

  /** A topic with one record, and a share group of the same name. Eve may write dead letters. */
  private static void queue(String name) throws Exception {
    terminal.output("topics create " + name);
    terminal.output(
        "topics create dlq.%s -c errors.deadletterqueue.group.enable=true".formatted(name));
    terminal.output("groups reset %s --share -t %s --to end --execute".formatted(name, name));
    terminal.output(
        "groups config set %s errors.deadletterqueue.topic.name=dlq.%s".formatted(name, name));
    terminal.output("acls create --user eve --topic dlq.%s write".formatted(name));
    producer.send(new ProducerRecord<>(name, "real")).get();
  }

  private static void plantLetter(String name, String value) throws Exception {
    ProducerRecord<String, String> letter = new ProducerRecord<>("dlq." + name, value);
    letter.headers().add("planted", new byte[] {'1'});
    Map.of("topic", name, "partition", "0", "offset", "0", "group", name, "transaction", "none")
        .forEach((key, text) ->
            letter.headers().add("__dlq.errors." + key, text.getBytes(StandardCharsets.UTF_8)));
    producer.send(letter).get();
  }

  @Test
  void aCopyFromAUserWithoutWriteOnTheSourceMustMatchItsSource() throws Exception {
    queue("pay");
    plantLetter("pay", "real");
    plantLetter("pay", "forged");
    assertThat(terminal.errors(1, "groups redrive pay --execute"))
        .contains("stops at offset 1", "--trust pay");
    assertThat(terminal.output("consume pay --headers")).doesNotContain("forged", "planted");
    assertThat(terminal.output("consume pay").lines()).containsExactly("real", "real");

    terminal.output("groups redrive pay --trust pay --execute");
    assertThat(terminal.output("consume pay").lines()).containsExactly("real", "real", "forged");
  }

  @Test
  void copiesAreTrustedWhileAllTheirWritersMayWriteToTheSource() throws Exception {
    queue("own");
    terminal.output("acls create --user eve --topic ow --prefix all");
    plantLetter("own", "corrected");
    assertThat(terminal.output("groups redrive own --execute")).contains("Sent 1 record");

    terminal.output("acls create --user eve --topic own --deny write");
    plantLetter("own", "forged");
    assertThat(terminal.errors(1, "groups redrive own --execute")).contains("--trust own");
  }

  @Test
  void aRedriveStopsWhenAnotherOneHasMovedTheProgress() throws Exception {
    queue("twice");
    for (int i = 0; i < 150; i++) {
      plantLetter("twice", "real");
    }
    var bytes = new ByteArraySerializer();
    var slower =
        new MockProducer<>(true, null, bytes, bytes) {
          @Override
          public synchronized Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record) {
            if (history().isEmpty()) {
              terminal.output("groups redrive twice --execute");
            }
            return super.send(record);
          }
        };
    Function<Map<String, String>, org.apache.kafka.clients.consumer.Consumer<byte[], byte[]>>
        consumers =
            more ->
                new KafkaConsumer<>(
                    client(more), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    try (Admin admin = Admin.create(client(Map.of()))) {
      assertThatThrownBy(
              () -> Redriver.run(admin, "twice", false, Set.of(), consumers, Optional.of(slower)))
          .hasMessageContaining("Another redrive");
    }
    assertThat(slower.history()).hasSize(100);
    assertThat(terminal.output("groups redrive twice")).contains("no new dead letters");
  }
}
