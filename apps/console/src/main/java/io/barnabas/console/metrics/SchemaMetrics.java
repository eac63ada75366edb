package io.barnabas.console.metrics;

import io.barnabas.reports.schemas.SchemaStats;
import io.barnabas.world.Counters;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The metrics of the schema registry, and of the schema validation of topics. */
final class SchemaMetrics {
  private SchemaMetrics() {}

  static void write(SchemaStats stats, Counters counters, MetricText text) throws IOException {
    text.writeSingleSample(
        "barnabas_schema_registry_schemas",
        MetricType.GAUGE,
        "Schema IDs that this node knows.",
        stats.schemas());
    text.writeSingleSample(
        "barnabas_schema_registry_versions",
        MetricType.GAUGE,
        "Versions of all subjects, with the soft-deleted ones.",
        stats.versions());
    text.writeSingleSample(
        "barnabas_schema_registry_writable",
        MetricType.GAUGE,
        "0 while _schemas is loading, mirrored, or another registry's.",
        stats.isWritable() ? 1 : 0);
    text.writeSingleSample(
        "barnabas_schema_registry_skipped_records",
        MetricType.GAUGE,
        "Records of _schemas that this node has skipped.",
        (double) stats.skippedRecords());
    text.writeSingleSample(
        "barnabas_schema_registry_unsupported_records",
        MetricType.GAUGE,
        "Records in _schemas that are not served in full, and need an operator.",
        (double) stats.unsupportedRecords());
    text.begin(
        "barnabas_schema_registry_responses_total",
        MetricType.COUNTER,
        "HTTP responses of the schema registry.");
    for (Map.Entry<Counters.Name, Long> each :
        counters.countsOf(SchemaStats.RESPONSES).entrySet()) {
      text.sample(Labels.of("status", each.getKey().labels().getFirst()), each.getValue());
    }
    text.begin(
        "barnabas_schema_invalid_records_total",
        MetricType.COUNTER,
        "Produced records without a schema ID of their topic's subject.");
    for (String action : List.of("counted", "refused")) {
      text.sample(
          Labels.of("action", action), counters.count(SchemaStats.INVALID_RECORDS, action).sum());
    }
  }
}
