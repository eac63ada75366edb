package io.barnabas.chaos.scenario.records;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.harness.BrokerProcess;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Real text in through kcat, the Java client and Python's confluent-kafka, each without compression
 * and with every codec, and out through kcat and the Java consumer, with the same SHA-256.
 */
@Command(
    name = "text",
    header = "Real text through kcat, Java and Python, with every codec.",
    description = "Sends real text through a broker by every client and codec, and compares.")
public final class TextScenario extends Scenario {
  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

  @Option(
      names = "--mib",
      defaultValue = "205",
      description =
          "MiB of text for each client and codec; the codecs get different text, so that a client"
              + " sends five times as much (default: ${DEFAULT-VALUE}, 1 GiB for each client).")
  private int mib;

  @Option(
      names = "--clients",
      split = ",",
      defaultValue = "kcat,java,python",
      description = "The clients that send (default: ${DEFAULT-VALUE}).")
  private List<String> clients = List.of();

  @Override
  protected String run(Testbed bed, Report report)
      throws IOException, InterruptedException, ExecutionException {
    report.tell("%s", Corpus.write(bed.directory().resolve("text"), CODECS.size() * sliceBytes()));
    List<Path> slices = slices(bed.directory());
    report.table("client", "codec", "lines", "bytes in", "bytes stored", "MB/s", "SHA-256 in");
    try (BrokerProcess running = bed.in("node").startNode()) {
      TextClient through = new TextClient(running.bootstrapServers(), bed.directory());
      for (String client : clients) {
        for (int codec = 0; codec < CODECS.size(); codec++) {
          combine(running, through, client, CODECS.get(codec), slices.get(codec), report);
        }
      }
    }
    return "kcat and the Java consumer read each text with the SHA-256 that was sent.";
  }

  @Override
  protected boolean supportsKafka() {
    return true;
  }

  private static void combine(
      BrokerProcess broker,
      TextClient through,
      String client,
      String codec,
      Path text,
      Report report)
      throws IOException, InterruptedException, ExecutionException {
    String topic = "text-" + client + "-" + codec;
    broker
        .clients()
        .createTopic(
            new NewTopic(topic, 1, (short) 1).configs(Map.of("file.delete.delay.ms", "1000")));
    Digest expected = new Digest();
    try (InputStream in = Files.newInputStream(text)) {
      expected.stream(in);
    }
    long startNanos = System.nanoTime();
    switch (client) {
      case "kcat" -> through.produceWithKcat(topic, codec, text);
      case "java" -> through.produceWithJava(topic, codec, text);
      case "python" -> through.produceWithPython(topic, codec, text);
      default -> throw new IllegalArgumentException("no such client: " + client);
    }
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    Digest.Sum sent = expected.sum();
    report.row(
        client,
        codec,
        sent.lines(),
        Files.size(text),
        stored(broker.dataDirectory().resolve(topic + "-0")),
        Files.size(text) / 1e6 / seconds,
        sent.sha256().substring(0, 16));
    Digest.Sum byKcat = through.consumeWithKcat(topic);
    Digest.Sum byJava = through.consumeWithJava(topic);
    if (!sent.equals(byKcat) || !sent.equals(byJava)) {
      report.complain("%s: sent %s, kcat read %s, Java %s".formatted(topic, sent, byKcat, byJava));
    }
    try (Admin admin = broker.clients().admin()) {
      admin.deleteTopics(List.of(topic)).all().get();
    }
  }

  private static long stored(Path folder) throws IOException {
    long bytes = 0;
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(f -> f.toString().endsWith(".log")).toList()) {
        bytes += Files.size(file);
      }
    }
    return bytes;
  }

  /** Cuts the text at line ends into a piece for each codec; the whole is deleted. */
  private List<Path> slices(Path scratch) throws IOException {
    List<Path> slices = new ArrayList<>();
    Path whole = scratch.resolve("text");
    try (InputStream in = new BufferedInputStream(Files.newInputStream(whole), 1 << 20)) {
      for (String codec : CODECS) {
        Path slice = scratch.resolve("text-" + codec);
        slices.add(slice);
        boolean last = codec.equals(CODECS.getLast());
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(slice), 1 << 20)) {
          copyLines(in, out, last ? Long.MAX_VALUE : sliceBytes());
        }
      }
    }
    Files.delete(whole);
    return slices;
  }

  private long sliceBytes() {
    return mib * 1_048_576L;
  }

  private static void copyLines(InputStream in, OutputStream out, long bytes) throws IOException {
    long copied = 0;
    for (int b = in.read(); b >= 0; b = in.read()) {
      out.write(b);
      copied++;
      if (copied >= bytes && b == '\n') {
        return;
      }
    }
  }
}
