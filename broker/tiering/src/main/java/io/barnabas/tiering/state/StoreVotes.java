package io.barnabas.tiering.state;

import io.barnabas.metadata.MetadataRecord.BrokerImage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts the other brokers' responses on whether they share this node's object store. Not
 * thread-safe.
 */
final class StoreVotes {
  enum Vote {
    SAME,
    OTHER,
    /** The broker runs an earlier release, or has no store. */
    ABSTAINS
  }

  private record Cast(long brokerEpoch, Vote vote) {}

  private final Map<Integer, Cast> byBroker = new TreeMap<>();

  /**
   * Returns the active brokers whose vote is missing or may have changed, and drops the votes of
   * unregistered ones. A stopped broker's confirmation is kept, but not its dissent, since stopping
   * it is a remedy.
   */
  List<BrokerImage> brokersToAsk(List<BrokerImage> registered) {
    byBroker.keySet().retainAll(registered.stream().map(BrokerImage::id).toList());
    List<Integer> running =
        registered.stream().filter(BrokerImage::isActive).map(BrokerImage::id).toList();
    dissenters().stream().filter(id -> !running.contains(id)).forEach(byBroker::remove);
    return registered.stream().filter(it -> it.isActive() && !isSettled(it)).toList();
  }

  /**
   * Returns whether a broker need not be asked again, because it has confirmed or abstained since
   * it last started. A dissenter is asked again, since a store may be mounted or become consistent
   * while its broker runs.
   */
  private boolean isSettled(BrokerImage broker) {
    Cast cast = byBroker.get(broker.id());
    return cast != null && cast.brokerEpoch() == broker.epoch() && cast.vote() != Vote.OTHER;
  }

  void count(BrokerImage broker, Vote vote) {
    byBroker.put(broker.id(), new Cast(broker.epoch(), vote));
  }

  boolean isConfirmed() {
    return !voters(Vote.SAME).isEmpty();
  }

  /** Whether this node and those with its store are no majority. */
  boolean isOutvoted() {
    return dissenters().size() > voters(Vote.SAME).size();
  }

  List<Integer> dissenters() {
    return voters(Vote.OTHER);
  }

  private List<Integer> voters(Vote vote) {
    return byBroker.entrySet().stream()
        .filter(it -> it.getValue().vote() == vote)
        .map(Map.Entry::getKey)
        .toList();
  }
}
