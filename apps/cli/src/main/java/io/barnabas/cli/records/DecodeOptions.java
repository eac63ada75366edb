package io.barnabas.cli.records;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.records.RecordDecoder;
import io.barnabas.admin.schemas.FieldFormat;
import io.barnabas.admin.schemas.SchemaContext;
import io.barnabas.world.heap.HeapLease;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code barnabas consume} that choose how keys and values are decoded, such as with
 * the schema registry.
 */
final class DecodeOptions {
  /**
   * The memory budget for decoding. It allows the JSON of one record to have 32 million characters.
   */
  private static final long MEMORY_BYTES = 256 << 20;

  @Option(
      names = {"-d", "--decode"},
      description =
          "Decode Avro, Protobuf and JSON Schema keys and values with the cluster's"
              + " schema registry, and print and search them as JSON.")
  private boolean decodes;

  @Option(
      names = "--key-format",
      paramLabel = "FORMAT",
      description =
          "How to read keys: ${COMPLETION-CANDIDATES}. Default: schema with --decode, else bytes.")
  private @Nullable FieldFormat keyFormat;

  @Option(
      names = "--value-format",
      paramLabel = "FORMAT",
      description = "How to read values, with the same formats and default as --key-format.")
  private @Nullable FieldFormat valueFormat;

  @Option(
      names = "--context",
      paramLabel = "CONTEXT",
      description =
          "The schema registry context in which to look up the records' schema IDs,"
              + " such as .eu. Default: the context in which TOPIC-key or TOPIC-value has"
              + " the ID.")
  private @Nullable String context;

  boolean choosesValueFormat() {
    return decodes || valueFormat != null;
  }

  RecordDecoder decoder(Reports reports) {
    FieldFormat byDefault = decodes ? FieldFormat.SCHEMA : FieldFormat.BYTES;
    FieldFormat keys = Objects.requireNonNullElse(keyFormat, byDefault);
    FieldFormat values = Objects.requireNonNullElse(valueFormat, byDefault);
    if (context != null && keys != FieldFormat.SCHEMA && values != FieldFormat.SCHEMA) {
      throw new InvalidArgumentException("The option --context needs --decode.");
    }
    return RecordDecoder.of(
        keys,
        values,
        Optional.ofNullable(context).map(SchemaContext::named),
        reports,
        MEMORY_BYTES,
        HeapLease.unlimited());
  }
}
