package io.barnabas.cli.records;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.records.KeyPlacement;
import io.barnabas.admin.records.Partitioner;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Progress;
import io.barnabas.reports.json.Json;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "produce",
    description = {
      "Produce each input line to a topic as one record.",
      "The bytes of a line become the record's value unchanged, without the line feed.",
      "With --format json, each line is a record as 'consume --json', 'kcat -J' or 'rpk topic"
          + " consume' prints it."
    })
public final class ProduceCommand extends ClientCommand {
  private static final int MAX_RECORD_BYTES = 32 << 20;

  /** The formats of input lines. The constants are spelled as on the command line. */
  enum Format {
    text,
    json
  }

  /** How a producer may compress; named as on the command line. */
  enum Compression {
    none,
    gzip,
    snappy,
    lz4,
    zstd
  }

  /**
   * The replicas that must have a record before it is acknowledged; named as on the command line.
   */
  enum Acks {
    all("all"),
    leader("1"),
    none("0");

    private final String setting;

    Acks(String setting) {
      this.setting = setting;
    }
  }

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
  private String topic = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILE",
      description = "The file with the lines. Default: standard input.")
  private @Nullable Path file;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = {
        "The format of the lines: text, or json for a record with its key, value,"
            + " headers, partition and timestamp. Default: text."
      })
  private Format format = Format.text;

  @Option(
      names = {"-k", "--key-separator"},
      paramLabel = "TEXT",
      description = {
        "The separator of key and value in each line, \\t for a tab.",
        "Default: there are no keys."
      })
  private @Nullable String keySeparator;

  @Mixin private PartitionOptions placing = new PartitionOptions();

  @Option(
      names = {"-H", "--header"},
      paramLabel = "NAME=VALUE",
      description = "A header to add to every record. May be repeated.")
  private Map<String, String> headers = new LinkedHashMap<>();

  @Option(
      names = {"-z", "--compression"},
      paramLabel = "TYPE",
      defaultValue = "none",
      description = "One of ${COMPLETION-CANDIDATES}. Default: none.")
  private Compression compression = Compression.none;

  @Option(
      names = "--acks",
      paramLabel = "REPLICAS",
      defaultValue = "all",
      description =
          "The replicas to wait for: ${COMPLETION-CANDIDATES}. Default: all, the whole ISR.")
  private Acks acks = Acks.all;

  @Option(
      names = "--no-idempotence",
      description = "Disable idempotence. Retries may then duplicate or reorder records.")
  private boolean noIdempotence;

  @Option(
      names = {"-q", "--quiet"},
      description = "Do not print the summary.")
  private boolean quiet;

  @Mixin private EncodeOptions encodings = new EncodeOptions();

  @Override
  protected boolean waitsForInput() {
    return true;
  }

  @Override
  protected void run(ClientFactory cluster, Output out) {
    if (format == Format.json && keySeparator != null) {
      throw new InvalidArgumentException(
          "With --format json the lines name their keys: leave out -k.");
    }
    placing.refuseConflicts();
    EncodeOptions.Encoders encoders =
        encodings.encoders(cluster, topic, keySeparator != null || format == Format.json);
    Acknowledgements done = new Acknowledgements(acks == Acks.none ? "sent" : "written");
    WritableTopic target = new WritableTopic(cluster, topic);
    PartitionChooser chooser =
        new PartitionChooser(
            placing, cluster.hasOwnPartitioner(), topic, () -> sample(cluster), out);
    Progress progress;
    Optional<AdminException> found;
    try (InputStream in = open()) {
      Producer<byte[], byte[]> producer = cluster.producer(settings());
      progress = Progress.onTerminal();
      ProducerShutdown end = new ProducerShutdown(producer, progress, done);
      Input input = input(in, encoders, chooser);
      found =
          write(producer, input, () -> awaitWritableTopic(target, producer, out), progress, done);
      end.closeAfterCompletion();
      input.format().warnings().forEach(out::warn);
    } catch (IOException e) {
      throw new AdminException(unreadableInputMessage(e), e);
    }
    Optional<AdminException> problem =
        done.failure()
            .map(line -> new AdminException(target.describeFailure(line), line.reason()))
            .or(() -> found);
    if (problem.isPresent()) {
      throw new AdminException(
          problem.get().getMessage() + " " + done.describeWrittenLines(), problem.get());
    }
    if (!quiet) {
      print(out, progress, done, chooser.detected());
    }
  }

  private KeyPlacement sample(ClientFactory cluster) {
    try (Admin admin = cluster.admin();
        NodeClient client = cluster.nodeClient()) {
      return KeyPlacement.read(admin, client, topic);
    }
  }

  private InputStream open() throws IOException {
    if (file == null) {
      return System.in;
    }
    try {
      return new FileInputStream(file.toString());
    } catch (FileNotFoundException e) {
      throw new AdminException("The file cannot be read: " + e.getMessage() + ".", e);
    }
  }

  private Map<String, String> settings() {
    boolean isIdempotent = !noIdempotence && acks == Acks.all;
    return Map.of(
        "acks",
        acks.setting,
        "enable.idempotence",
        Boolean.toString(isIdempotent),
        "compression.type",
        compression.name(),
        "linger.ms",
        "5",
        "batch.size",
        "131072",
        "buffer.memory",
        Integer.toString(2 * MAX_RECORD_BYTES),
        "max.request.size",
        Integer.toString(MAX_RECORD_BYTES + (1 << 20)),
        "max.block.ms",
        "10000",
        "delivery.timeout.ms",
        "30000",
        "request.timeout.ms",
        "10000");
  }

  private static String unreadableInputMessage(IOException failure) {
    return "The input cannot be read: " + failure.getMessage() + ".";
  }

  /**
   * The input of {@code produce}: a reader of lines, a parser that turns them into records, the
   * encoders for keys and values, and the chooser of their partitions.
   */
  private record Input(
      LineReader lines,
      LineFormat format,
      EncodeOptions.Encoders encoders,
      PartitionChooser chooser) {}

  private Input input(InputStream in, EncodeOptions.Encoders encoders, PartitionChooser chooser) {
    if (format == Format.json) {
      return new Input(
          new LineReader(new Utf8Input(in), JsonLines.MAX_LINE_BYTES),
          new JsonLines(topic),
          encoders,
          chooser);
    }
    String separator = keySeparator == null ? null : keySeparator.replace("\\t", "\t");
    return new Input(
        new LineReader(encoders.encodesValues() ? new Utf8Input(in) : in, MAX_RECORD_BYTES),
        new PlainLines(topic, separator, encoders.encodesKeys(), encoders.encodesValues()),
        encoders,
        chooser);
  }

  /**
   * Sends all input lines and flushes the producer. Returns the error if a line is malformed or the
   * topic is not writable, otherwise empty.
   */
  private Optional<AdminException> write(
      Producer<byte[], byte[]> producer,
      Input input,
      IntSupplier partitions,
      Progress progress,
      Acknowledgements done) {
    Optional<AdminException> problem = Optional.empty();
    try {
      send(producer, input, partitions.getAsInt(), progress, done);
    } catch (IOException e) {
      problem = Optional.of(new AdminException(unreadableInputMessage(e), e));
    } catch (RuntimeException e) {
      problem = Optional.of(new AdminException(ErrorMessages.of(e), e));
    }
    if (done.failure().isEmpty()) {
      producer.flush();
    }
    return problem;
  }

  /**
   * Waits until the topic is writable, warns if it was auto-created, and returns its number of
   * partitions.
   */
  private int awaitWritableTopic(
      WritableTopic target, Producer<byte[], byte[]> producer, Output out) {
    int partitions =
        target.awaitWritable(
            producer, placing.partition(), keySeparator != null || format == Format.json);
    if (target.isNew()) {
      out.warn(
          "Created the topic %s with %s, because it did not exist."
              .formatted(topic, Amounts.count(partitions, "partition")));
    }
    return partitions;
  }

  /**
   * Passes each input line to the producer as a record. Returns without waiting for
   * acknowledgements, at the end of the input or after the first failure.
   */
  private void send(
      Producer<byte[], byte[]> producer,
      Input input,
      int partitions,
      Progress progress,
      Acknowledgements done)
      throws IOException {
    List<Header> common = new ArrayList<>();
    headers.forEach((name, value) -> common.add(new RecordHeader(name, utf8(value))));
    List<Line> waiting = new ArrayList<>();
    long recordBytes = 0;
    byte[] line = input.lines().next();
    while (line != null && done.failure().isEmpty()) {
      long number = input.lines().lineNumber();
      Optional<ProducerRecord<byte[], byte[]>> read = input.format().parseLine(line, number);
      recordBytes += line.length;
      if (read.isPresent()) {
        ProducerRecord<byte[], byte[]> record = input.encoders().encode(read.get(), number);
        record = withPartition(record, input.chooser().choose(record, number, partitions));
        common.forEach(record.headers()::add);
        waiting.add(new Line(number, recordBytes, record));
        recordBytes = 0;
      }
      if (!input.chooser().isCheckingImport() || !input.lines().hasBufferedLine()) {
        waiting.forEach(each -> send(producer, each, progress, done));
        waiting.clear();
      }
      line = input.lines().next();
    }
    if (line == null) {
      input.format().checkInputComplete();
    }
  }

  /** A record that is ready to be sent, with the number of its last line and its input's size. */
  private record Line(long number, long bytes, ProducerRecord<byte[], byte[]> record) {}

  @SuppressWarnings("FutureReturnValueIgnored") // The callback gets the outcome of the record.
  private static void send(
      Producer<byte[], byte[]> producer, Line line, Progress progress, Acknowledgements done) {
    long number = line.number();
    producer.send(
        line.record(),
        (metadata, failure) -> {
          if (failure == null) {
            done.recordAcknowledged(number, metadata.partition(), metadata.offset());
          } else {
            done.recordFailure(number, metadata.partition(), failure);
          }
        });
    progress.add(line.bytes());
  }

  private ProducerRecord<byte[], byte[]> withPartition(
      ProducerRecord<byte[], byte[]> record, @Nullable Integer partition) {
    return new ProducerRecord<>(
        topic, partition, record.timestamp(), record.key(), record.value(), record.headers());
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private record Summary(
      String topic,
      long records,
      long bytes,
      long millis,
      List<Acknowledgements.Range> partitions,
      @Json.OmitEmpty Optional<Partitioner> partitioner) {}

  private void print(
      Output out, Progress progress, Acknowledgements done, Optional<Partitioner> detected) {
    long millis = progress.elapsedNanos() / 1_000_000;
    String hash =
        detected
            .filter(it -> it != Partitioner.murmur2)
            .map(" Keys were hashed with %s, like the topic's other records."::formatted)
            .orElse("");
    out.show(
        new Summary(topic, progress.records(), progress.bytes(), millis, done.ranges(), detected),
        "Wrote " + progress + " to " + topic + done + "." + hash);
  }
}
