package io.barnabas.replica.manager;

import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.replica.link.LogEnds;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs on this node with readable batches behind an unreadable one, above the recovery point. One
 * such log alone does not show the cause: it may be corrupt, or the power failed before those
 * batches were fsynced.
 *
 * <p>The other in-sync replicas decide, because all of them have all acknowledged records. If one
 * of them has its whole log, it must lead, and this replica counts as corrupt. If all are in doubt,
 * as after a power loss of all nodes, the one with the longest readable log has all acknowledged
 * records, and its log is truncated there.
 *
 * <p>A replica that asks after the winner has opened its log is treated as corrupt, even if its own
 * log is as long. It then only has to follow before it is in sync again. Thread-safe, except for
 * two calls about one replica at a time.
 */
final class TornTails {
  private static final Logger LOG = LoggerFactory.getLogger(TornTails.class);
  private static final Comparator<EpochEnd> BY_LENGTH =
      Comparator.comparingInt(EpochEnd::epoch).thenComparingLong(EpochEnd::endOffset);

  enum Verdict {
    /** A broker has not responded yet. */
    OPEN,
    /**
     * No other replica has more records. The unreadable batch and those behind it were never
     * acknowledged.
     */
    TORN,
    /** Another replica has more records. */
    CORRUPT
  }

  /** One start of a broker. Before the next restart, the operator may have put files back. */
  private record Asked(int broker, long brokerEpoch) {}

  private record Doubt(
      CorruptLogException corruption,
      EpochEnd end,
      Map<Asked, CompletableFuture<LogEnds.Response>> responses) {}

  private final LogEnds others;
  private final Map<TopicIdPartition, Doubt> doubts = new ConcurrentHashMap<>();

  TornTails(LogEnds others) {
    this.others = others;
  }

  /** Notes a log with a doubtful end. The log itself is unchanged. */
  void found(TopicIdPartition id, CorruptLogException corruption, EpochEnd end) {
    LOG.warn(
        "{} is not served until the other in-sync replicas have reported their log end"
            + " offsets: {}",
        id.topicPartition(),
        corruption.getMessage());
    doubts.put(id, new Doubt(corruption, end, new HashMap<>()));
  }

  /** The corruption in a log without a decision. */
  Optional<CorruptLogException> corruptionOf(TopicIdPartition id) {
    return Optional.ofNullable(doubts.get(id)).map(Doubt::corruption);
  }

  /** The readable end of a log without a decision. */
  Optional<EpochEnd> endOf(TopicIdPartition id) {
    return Optional.ofNullable(doubts.get(id)).map(Doubt::end);
  }

  /**
   * Decides about a log by the responses of these brokers, which have all acknowledged records.
   * Asks those that have not responded, repeatedly if necessary.
   */
  Verdict judge(TopicIdPartition id, Collection<Integer> brokers) {
    Doubt doubt = Objects.requireNonNull(doubts.get(id), "a log in doubt");
    Verdict verdict = Verdict.TORN;
    for (int broker : brokers) {
      CompletableFuture<LogEnds.Response> response =
          doubt
              .responses()
              .compute(
                  new Asked(broker, others.brokerEpoch(broker)),
                  (_, before) ->
                      before == null || before.isCompletedExceptionally()
                          ? others.ask(broker, id)
                          : before);
      if (!response.isDone() || response.isCompletedExceptionally()) {
        verdict = Verdict.OPEN;
      } else if (hasMore(response.join(), doubt.end())) {
        return Verdict.CORRUPT;
      }
    }
    return verdict;
  }

  private static boolean hasMore(LogEnds.Response response, EpochEnd own) {
    return switch (response) {
      case LogEnds.Whole _ -> true;
      case LogEnds.Torn(EpochEnd end) -> BY_LENGTH.compare(end, own) > 0;
      case LogEnds.Gone _ -> false;
    };
  }

  /** Forgets a log after its decision was carried out. */
  void settled(TopicIdPartition id) {
    doubts.remove(id);
  }
}
