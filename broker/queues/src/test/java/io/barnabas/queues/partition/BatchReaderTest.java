package io.barnabas.queues.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.simulated.ControlNode;
import io.barnabas.api.simulated.DataNode;
import io.barnabas.log.batch.Origin;
import io.barnabas.queues.window.LogBatch;
import io.barnabas.replica.Acks;
import io.barnabas.replica.ReadLimit;
import io.barnabas.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class BatchReaderTest implements BatchReader.Taker {
  private final List<LogBatch> offered = new ArrayList<>();

  @Override
  public long nextOffset(long from) {
    return from;
  }

  @Override
  public boolean acquireFrom(long from, LogBatch batch) {
    return offered.add(batch);
  }

  @Test
  void aClosedLogIsNoGap() {
    ControlNode.run(control ->
        DataNode.with(
            control.world(),
            node -> {
              Replica replica = node.replicas.require(node.topic("jobs", 1, Map.of()), 0);
              CompletableFuture<Errors> done = new CompletableFuture<>();
              MemoryRecords batch =
                  MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(5, new byte[1]));
              replica
                  .append(batch.buffer(), Origin.CLIENT, Acks.ALL)
                  .whenAcknowledged(done::complete);
              done.join().maybeThrow();
              node.closeLogs();
              BatchReader reader = new BatchReader(replica, ReadLimit.HIGH_WATERMARK, this);
              assertThatThrownBy(() -> reader.read(replica.leaderEpoch(), 1_000, true))
                  .isInstanceOf(ApiException.class);
              assertThat(offered).isEmpty();
            }));
  }
}
