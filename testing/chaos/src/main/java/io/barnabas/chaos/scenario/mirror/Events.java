package io.barnabas.chaos.scenario.mirror;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.Offsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;

/**
 * Writes a few batches at each start, without idempotence and in the codecs that all message
 * formats have. The first records may be deleted.
 */
final class Events implements Application {
  private static final int RECORDS = 300;

  private final NewTopic topic;
  private int written;

  Events(String name, Map<String, String> settings) {
    topic = Application.topic(name).configs(settings);
  }

  @Override
  public List<NewTopic> topics() {
    return List.of(topic);
  }

  @Override
  public void start(ClientAccess cluster) throws InterruptedException, ExecutionException {
    for (String codec : List.of("gzip", "none", "snappy", "lz4")) {
      try (var producer =
          cluster.producer(Map.of("enable.idempotence", "false", "compression.type", codec))) {
        Records.send(
            producer,
            IntStream.range(written, written + RECORDS)
                .mapToObj(i -> Records.of(topic.name(), "event-" + i, Optional.of(codec)))
                .toList());
        written += RECORDS;
      }
    }
  }

  @Override
  public void stop() {
    // The producers have ended already.
  }

  @Override
  public void check(ClientAccess target, Report report) throws Exception {
    try (Admin admin = target.admin()) {
      long kept = written - Offsets.sum(admin, topic.name(), OffsetSpec.earliest());
      int read = Records.read(target, topic.name(), IsolationLevel.READ_UNCOMMITTED).size();
      if (read != kept) {
        report.complain("%s has %s records in place of %s".formatted(topic.name(), read, kept));
      }
    }
  }
}
