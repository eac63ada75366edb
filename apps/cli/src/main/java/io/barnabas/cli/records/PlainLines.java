package io.barnabas.cli.records;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** Lines whose bytes are a record's value, or its key and its value. */
final class PlainLines implements LineFormat {
  private static final Pattern EXPORTED =
      Pattern.compile("\\{\"topic\":\"[^\"]*\",\"partition\":[0-9]+,\"offset\":");

  /**
   * How many bytes of the first line are kept to detect exported JSON. It is enough for the longest
   * topic name.
   */
  private static final int HEAD_BYTES = 400;

  private final String topic;
  private final byte @Nullable [] separator;
  private final boolean encodesKeys;
  private final boolean encodesValues;
  private String head = "";
  private long lines;
  private long carriageReturns;

  /**
   * Creates a parser for plain lines.
   *
   * @param separator the text between key and value; null if there are no keys
   * @param encodesKeys whether keys are text that is encoded later, without a byte order mark
   * @param encodesValues whether values are text that is encoded later. Blank lines are then
   *     skipped, and a carriage return is white space
   */
  PlainLines(String topic, @Nullable String separator, boolean encodesKeys, boolean encodesValues) {
    this.encodesKeys = encodesKeys;
    this.encodesValues = encodesValues;
    this.topic = topic;
    this.separator = separator == null ? null : separator.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public Optional<ProducerRecord<byte[], byte[]>> parseLine(byte[] line, long number) {
    if (encodesValues && isBlank(line)) {
      return Optional.empty();
    }
    lines = number;
    if (number == 1) {
      head = new String(line, 0, Math.min(line.length, HEAD_BYTES), StandardCharsets.UTF_8);
    }
    if (line.length > 0 && line[line.length - 1] == '\r') {
      carriageReturns++;
    }
    KeyedLine split = KeyedLine.split(line, separator, number);
    return Optional.of(new ProducerRecord<>(topic, split.key(), split.value()));
  }

  private static boolean isBlank(byte[] line) {
    return IntStream.range(0, line.length).allMatch(i -> Character.isWhitespace(line[i] & 0xff));
  }

  @Override
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (EXPORTED.matcher(head).lookingAt()) {
      warnings.add(
          "The input looks like the output of 'consume --json', and each whole line became a value."
              + " To import its keys, values and headers, use --format json.");
    }
    if (!encodesKeys && head.startsWith("\uFEFF")) {
      warnings.add("The input begins with a byte order mark, which is part of the first record.");
    }
    // The last line may have no line end.
    if (!encodesValues && carriageReturns > 0 && carriageReturns >= lines - 1) {
      warnings.add("The lines end with CRLF, so the values end with a carriage return.");
    }
    return warnings;
  }
}
