package io.barnabas.admin.records;

import io.barnabas.admin.client.Reports;
import io.barnabas.admin.schemas.FieldDecoder;
import io.barnabas.admin.schemas.FieldFormat;
import io.barnabas.admin.schemas.RecordPart;
import io.barnabas.admin.schemas.SchemaContext;
import io.barnabas.admin.schemas.Subjects;
import io.barnabas.world.heap.HeapLease;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Decodes the keys and values of the records in one scan or consumer. Not thread-safe. */
public record RecordDecoder(Optional<FieldDecoder> keys, Optional<FieldDecoder> values) {
  static final RecordDecoder NONE = new RecordDecoder(Optional.empty(), Optional.empty());

  /**
   * Creates a decoder for these formats. It asks the registry only for the schemas that records
   * name.
   *
   * @param context the context of the records' schema IDs; empty to let the registry choose it by
   *     the topic's subjects
   * @param memoryBytes decides how long a record's JSON may be
   * @param heap is charged for the parsed schemas
   */
  public static RecordDecoder of(
      FieldFormat keyFormat,
      FieldFormat valueFormat,
      Optional<SchemaContext> context,
      Reports reports,
      long memoryBytes,
      HeapLease heap) {
    Subjects registry = new Subjects(reports);
    return new RecordDecoder(
        FieldDecoder.of(RecordPart.KEY, keyFormat, registry, context, memoryBytes, heap),
        FieldDecoder.of(RecordPart.VALUE, valueFormat, registry, context, memoryBytes, heap));
  }

  public ReadableRecord read(ConsumerRecord<byte[], byte[]> record) {
    return new ReadableRecord(record, this);
  }

  /** How often the registry was asked for a schema. */
  long lookups() {
    return keys.map(FieldDecoder::lookups).orElse(0L)
        + values.map(FieldDecoder::lookups).orElse(0L);
  }

  /**
   * Returns why decoding failed for a record that may well be valid, such as an unavailable
   * registry; empty if that has not happened.
   */
  public Optional<String> outage() {
    return values.flatMap(FieldDecoder::outage).or(() -> keys.flatMap(FieldDecoder::outage));
  }
}
