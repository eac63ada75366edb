package io.barnabas.replica.recovery;

import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.replica.link.LogEnds;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Finds out whether a log's ambiguous tail was acknowledged, by comparing it with the other members
 * of the ISR and the ELR. Each of them has had all acknowledged records. So if one is intact and no
 * longer than this log's readable part, the tail was never acknowledged. If all have ambiguous
 * tails, as after a power failure of all nodes, the longest readable log has all acknowledged
 * records. Only one thread at a time may use this.
 */
final class TailComparison {
  /**
   * Identifies one run of a broker. It is asked again after a restart, because an operator may have
   * put files back in between.
   */
  private record Asked(int broker, long brokerEpoch) {}

  private final LogEnds others;
  private final TopicIdPartition id;
  private final ReplicaLog own;
  private final Runnable onResponse;
  private final Map<Asked, CompletableFuture<Optional<ReplicaLog>>> responses = new HashMap<>();

  /**
   * Creates a comparison, which asks the brokers at the first call of {@link #compare}.
   *
   * @param onResponse is called when {@link #compare} may have a new result; it must not block
   */
  TailComparison(LogEnds others, TopicIdPartition id, ReplicaLog own, Runnable onResponse) {
    this.others = others;
    this.id = id;
    this.own = own;
    this.onResponse = onResponse;
  }

  /**
   * Returns the result of the comparison from the responses that have arrived so far. It asks each
   * broker that has not been asked yet, or whose last request has failed.
   */
  OtherLogs compare(Collection<Integer> brokers) {
    boolean haveAllResponded = true;
    boolean isAnyIntact = false;
    for (int broker : brokers) {
      CompletableFuture<Optional<ReplicaLog>> response =
          responses.compute(
              new Asked(broker, others.brokerEpoch(broker)),
              (_, before) ->
                  before == null || before.isCompletedExceptionally() ? ask(broker) : before);
      if (response.state() != Future.State.SUCCESS) {
        haveAllResponded = false;
      } else if (response.resultNow().filter(this::isLonger).isPresent()) {
        return OtherLogs.HAVE_THEM;
      } else {
        isAnyIntact |= response.resultNow().filter(ReplicaLog::isIntact).isPresent();
      }
    }
    return haveAllResponded || isAnyIntact ? OtherLogs.LACK_THEM : OtherLogs.MAY_HAVE_THEM;
  }

  private CompletableFuture<Optional<ReplicaLog>> ask(int broker) {
    CompletableFuture<Optional<ReplicaLog>> response = others.requestLogSummary(broker, id);
    var _ = response.thenRun(onResponse);
    return response;
  }

  /**
   * Whether another replica's log has records beyond this log's readable part. An intact leader
   * reports its own leader epoch even if that has no records yet, so only its end offset is
   * compared.
   */
  private boolean isLonger(ReplicaLog other) {
    return other.isIntact()
        ? other.endOffset() > own.endOffset()
        : ReplicaLog.BY_NEWEST_RECORD.compare(other, own) > 0;
  }
}
