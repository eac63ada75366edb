package io.barnabas.console.metrics;

/** The types of metrics, as Prometheus names them. */
enum MetricType {
  COUNTER("counter"),
  GAUGE("gauge"),
  SUMMARY("summary"),
  UNTYPED("untyped");

  private final String word;

  MetricType(String word) {
    this.word = word;
  }

  String word() {
    return word;
  }
}
