package io.barnabas.cli.records;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.schemas.FieldEncoding;
import io.barnabas.admin.schemas.FieldFormat;
import io.barnabas.admin.schemas.RecordPart;
import io.barnabas.admin.schemas.Subjects;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.world.heap.HeapLease;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that turn text into the bytes of keys and values. */
final class EncodeOptions {
  @Option(
      names = {"-e", "--encode"},
      description =
          "Encode each value from JSON with the latest schema of the subject"
              + " TOPIC-value. The same as --value-format schema.")
  private boolean encodes;

  @Option(
      names = "--value-format",
      paramLabel = "FORMAT",
      description = "How to write values: ${COMPLETION-CANDIDATES}. Default: bytes.")
  private @Nullable FieldFormat valueFormat;

  @Option(
      names = "--value-subject",
      paramLabel = "SUBJECT",
      description = "Encode values with this subject's schema.")
  private @Nullable String valueSubject;

  @Option(
      names = "--value-version",
      paramLabel = "N",
      description = "Encode values with this version of the schema. Default: the latest.")
  private @Nullable Integer valueVersion;

  @Option(
      names = "--value-message",
      paramLabel = "TYPE",
      description = "Encode values as this Protobuf message. Default: the schema's first.")
  private @Nullable String valueMessage;

  @Option(
      names = "--key-format",
      paramLabel = "FORMAT",
      description = "How to write keys. For schema, the default subject is TOPIC-key.")
  private @Nullable FieldFormat keyFormat;

  @Option(
      names = "--key-subject",
      paramLabel = "SUBJECT",
      description = "Encode keys with this subject's schema.")
  private @Nullable String keySubject;

  @Option(
      names = "--key-version",
      paramLabel = "N",
      description = "Encode keys with this version of the schema. Default: the latest.")
  private @Nullable Integer keyVersion;

  @Option(
      names = "--key-message",
      paramLabel = "TYPE",
      description = "Encode keys as this Protobuf message. Default: the schema's first.")
  private @Nullable String keyMessage;

  @Option(
      names = "--ignore-rules",
      description =
          "Encode even if the schema has rules that would change the records, such as"
              + " encryption. The rules are not applied.")
  private boolean ignoresRules;

  /** Encodes the keys and values of lines. Null stays null. */
  record Encoders(
      FieldEncoding ofKeys,
      FieldEncoding.Encoder keys,
      FieldEncoding ofValues,
      FieldEncoding.Encoder values) {
    boolean encodesKeys() {
      return ofKeys.format() != FieldFormat.BYTES;
    }

    boolean encodesValues() {
      return ofValues.format() != FieldFormat.BYTES;
    }

    ProducerRecord<byte[], byte[]> encode(ProducerRecord<byte[], byte[]> record, long line) {
      ofKeys.removeSchemaHeader(RecordPart.KEY, record.headers());
      ofValues.removeSchemaHeader(RecordPart.VALUE, record.headers());
      try {
        return new ProducerRecord<>(
            record.topic(),
            record.partition(),
            record.timestamp(),
            record.key() == null ? null : keys.encode(record.key()),
            record.value() == null ? null : values.encode(record.value()),
            record.headers());
      } catch (InvalidArgumentException e) {
        throw new AdminException("Line %s is refused. %s".formatted(line, e.getMessage()), e);
      }
    }
  }

  /**
   * Creates the encoders for keys and values. It fetches their schemas at once, so that a missing
   * schema fails the command before any line is produced.
   */
  Encoders encoders(ClientFactory cluster, String topic, boolean hasKeys) {
    if (encodes && valueFormat != null && valueFormat != FieldFormat.SCHEMA) {
      throw new InvalidArgumentException("Give either --encode or --value-format.");
    }
    FieldEncoding keys = encoding(keyFormat, keySubject, keyVersion, keyMessage);
    FieldEncoding values =
        encoding(
            encodes ? FieldFormat.SCHEMA : valueFormat, valueSubject, valueVersion, valueMessage);
    if (!hasKeys && keys.format() != FieldFormat.BYTES) {
      throw new InvalidArgumentException("The lines have no keys: give -k, or --format json.");
    }
    if (keys.format() == FieldFormat.BYTES && values.format() == FieldFormat.BYTES) {
      return new Encoders(keys, key -> key, values, value -> value);
    }
    try (Reports reports = cluster.reports()) {
      Subjects registry = new Subjects(reports);
      return new Encoders(
          keys,
          keys.encoder(topic, RecordPart.KEY, registry, HeapLease.unlimited()),
          values,
          values.encoder(topic, RecordPart.VALUE, registry, HeapLease.unlimited()));
    }
  }

  private FieldEncoding encoding(
      @Nullable FieldFormat format,
      @Nullable String subject,
      @Nullable Integer version,
      @Nullable String message) {
    boolean namesSchema = subject != null || version != null || message != null;
    return new FieldEncoding(
        Objects.requireNonNullElse(format, namesSchema ? FieldFormat.SCHEMA : FieldFormat.BYTES),
        Optional.ofNullable(subject),
        version == null ? OptionalInt.empty() : OptionalInt.of(version),
        Optional.ofNullable(message),
        ignoresRules);
  }
}
