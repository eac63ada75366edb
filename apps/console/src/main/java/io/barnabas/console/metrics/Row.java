package io.barnabas.console.metrics;

/**
 * The values that several metrics have for one partition, topic or offset. A page reads them in one
 * visit, because their objects lie all over the memory.
 */
final class Row {
  final Labels labels;

  /** One for each metric. */
  final long[] values;

  Row(Labels labels, long... values) {
    this.labels = labels;
    this.values = values;
  }
}
