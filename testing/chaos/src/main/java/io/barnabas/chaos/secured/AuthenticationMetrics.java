package io.barnabas.chaos.secured;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.jspecify.annotations.Nullable;

/** Hands a client's metrics to its {@link ClientAuthentications}. Kafka's client creates it. */
public final class AuthenticationMetrics implements MetricsReporter {
  private @Nullable ClientAuthentications logins;

  @Override
  public void configure(Map<String, ?> settings) {
    logins = ClientAuthentications.in(settings);
  }

  @Override
  public void init(List<KafkaMetric> metrics) {
    metrics.forEach(this::metricChange);
  }

  @Override
  public void metricChange(KafkaMetric metric) {
    Objects.requireNonNull(logins).offer(metric);
  }

  @Override
  public void metricRemoval(KafkaMetric metric) {
    // A client removes its metrics before it closes this reporter, which reads them last.
  }

  @Override
  public void close() {
    Objects.requireNonNull(logins).clientEnded();
  }
}
