package io.barnabas.console.metrics;

/**
 * The labels and the values of several metrics for one partition or topic. A scrape reads them
 * together, to visit each partition's scattered objects only once.
 */
final class Row {
  final Labels labels;

  /** The sample values, indexed by the metric's column number. */
  final long[] values;

  Row(Labels labels, long... values) {
    this.labels = labels;
    this.values = values;
  }
}
