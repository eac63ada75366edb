package io.barnabas.chaos.scenario.records;

import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.JavaProcess;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The clients that lines go in and out through; all of them by partition 0 of a topic. */
final class TextClient {
  private static final int LIMIT_SECONDS = 1_800;

  private final String bootstrapServers;
  private final Path scratch;

  /**
   * @param scratch a directory for the programs' output
   */
  TextClient(String bootstrapServers, Path scratch) {
    this.bootstrapServers = bootstrapServers;
    this.scratch = scratch;
  }

  /** Sends every line with kcat. */
  void produceWithKcat(String topic, String compression, Path text)
      throws IOException, InterruptedException {
    List<String> command = kcat("-P", "-t", topic, "-p", "0", "-z", compression);
    command.addAll(List.of("-X", "acks=all", "-X", "enable.idempotence=true"));
    command.addAll(List.of("-l", text.toString()));
    run(command, "kcat-produce.log");
  }

  /** Sends every line with Python's confluent-kafka. */
  void produceWithPython(String topic, String compression, Path text)
      throws IOException, InterruptedException {
    String program;
    try (InputStream in = TextClient.class.getResourceAsStream("produce_lines.py")) {
      program = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
    }
    run(
        List.of(
            "/usr/bin/python3",
            Files.writeString(scratch.resolve("produce_lines.py"), program).toString(),
            bootstrapServers,
            topic,
            compression,
            text.toString()),
        "python-produce.log");
  }

  /** Sends every line with the Java client. */
  void produceWithJava(String topic, String compression, Path text) throws IOException {
    AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    Map<String, String> config = Map.of("acks", "all", "compression.type", compression);
    try (var producer = ClientAccess.open(bootstrapServers).producer(config);
        InputStream in = new BufferedInputStream(Files.newInputStream(text), 1 << 20)) {
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      for (int b = in.read(); b >= 0; b = in.read()) {
        if (b != '\n') {
          line.write(b);
          continue;
        }
        var _ =
            producer.send(
                new ProducerRecord<>(topic, 0, null, line.toByteArray()),
                (metadata, exception) -> {
                  if (exception != null) {
                    failure.set(exception);
                  }
                });
        line.reset();
      }
      producer.flush();
    }
    Exception failed = failure.get();
    if (failed != null) {
      throw new IOException("a record was refused", failed);
    }
  }

  /** Everything there is, through kcat. */
  Digest.Sum consumeWithKcat(String topic) throws IOException, InterruptedException {
    List<String> command = kcat("-C", "-t", topic, "-p", "0", "-o", "beginning", "-e", "-q");
    Process process =
        new ProcessBuilder(command)
            .redirectError(scratch.resolve("kcat-consume.log").toFile())
            .start();
    try {
      process.getOutputStream().close();
      Digest digest = new Digest();
      digest.stream(process.getInputStream());
      if (process.waitFor() != 0) {
        throw new IOException(
            "kcat: " + Files.readString(scratch.resolve("kcat-consume.log")).strip());
      }
      return digest.sum();
    } finally {
      process.destroyForcibly();
    }
  }

  /** Everything there is, through the Java consumer, which checks every checksum. */
  Digest.Sum consumeWithJava(String topic) throws IOException {
    Digest digest = new Digest();
    ClientAccess.open(bootstrapServers)
        .readAll(new TopicPartition(topic, 0), record -> digest.line(record.value()));
    return digest.sum();
  }

  private List<String> kcat(String... arguments) {
    List<String> command = new ArrayList<>(List.of("kcat", "-b", bootstrapServers));
    command.addAll(List.of(arguments));
    return command;
  }

  private void run(List<String> command, String output) throws IOException, InterruptedException {
    JavaProcess.Result result =
        JavaProcess.run(command, LIMIT_SECONDS, scratch.resolve(output).toFile());
    if (result.exitCode() != 0) {
      throw new IOException(command + " failed: " + result.output());
    }
  }
}
