package io.barnabas.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.chaos.check.TransactionHistory.Ends;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class TransactionRunTest {
  private static final TopicPartition PARTITION = new TopicPartition("chaos-0", 0);
  private static final Ends OPEN = new Ends(7, 10);
  private static final Ends ABORTED = new Ends(11, 11);

  @Test
  void markerBetweenTheTwoRequestsBelongsToThePartition() throws Exception {
    assertThat(TransactionRun.ends(seeing(OPEN, ABORTED), List.of(PARTITION)))
        .containsExactly(Map.entry(PARTITION, ABORTED));
  }

  @Test
  void openTransactionKeepsTheEndsApart() throws Exception {
    assertThat(TransactionRun.ends(seeing(OPEN, OPEN), List.of(PARTITION)))
        .containsExactly(Map.entry(PARTITION, OPEN));
  }

  /** A client whose requests for offsets find the partition in these states, one after another. */
  private static Admin seeing(Ends... states) {
    AtomicInteger requests = new AtomicInteger();
    InvocationHandler listOffsets =
        (_, _, arguments) -> {
          Ends now = states[requests.getAndIncrement()];
          long offset =
              ((ListOffsetsOptions) arguments[1]).isolationLevel() == IsolationLevel.READ_COMMITTED
                  ? now.lastStableOffset()
                  : now.highWatermark();
          var found = new ListOffsetsResultInfo(offset, -1, Optional.empty());
          return new ListOffsetsResult(Map.of(PARTITION, KafkaFuture.completedFuture(found)));
        };
    return (Admin)
        Proxy.newProxyInstance(
            Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, listOffsets);
  }
}
