package io.barnabas.console.metrics;

import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.heap.HeapAllowance;
import java.io.IOException;
import java.util.function.ToLongFunction;

/** How full the shares of the heap are. */
record HeapMetrics(HeapAccount account, MetricText text) {
  void write() throws IOException {
    text.begin("barnabas_heap_share_used_bytes", MetricType.GAUGE, "The estimated heap in use.");
    samples(HeapAllowance::usedBytes);
    text.begin(
        "barnabas_heap_share_limit_bytes", MetricType.GAUGE, "The heap that a share may use now.");
    samples(HeapAllowance::limitBytes);
    text.begin(
        "barnabas_heap_share_refusals_total",
        MetricType.COUNTER,
        "How often the limit of a share has refused or held up work.");
    samples(HeapAllowance::refusals);
  }

  private void samples(ToLongFunction<HeapAllowance> value) throws IOException {
    for (HeapAllowance each : account.all()) {
      text.sample(Labels.of("share", each.share().label()), value.applyAsLong(each));
    }
  }
}
