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

/** The options that make keys and values readable. */
final class DecodeOptions {
  /** Lets the JSON of one record have 32 million characters. */
  private static final long MEMORY_BYTES = 256 << 20;

  @Option(
      names = {"-d", "--decode"},
      description =
          "Print and search Avro, Protobuf and JSON Schema keys and values as JSON, by the"
              + " cluster's schema registry.")
  private boolean decodes;

  @Option(
      names = "--key-format",
      paramLabel = "FORMAT",
      description =
          "How to read keys: ${COMPLETION-CANDIDATES}. Default: schema with --decode, else bytes.")
  private @Nullable FieldFormat keyFormat;

  @Option(names = "--value-format", paramLabel = "FORMAT", description = "The same for values.")
  private @Nullable FieldFormat valueFormat;

  @Option(
      names = "--context",
      paramLabel = "CONTEXT",
      description =
          "The registry's context that has the records' schema IDs, such as .eu. Default: the one"
              + " in which TOPIC-key or TOPIC-value has the ID.")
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
