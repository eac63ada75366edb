package io.barnabas.records.fetch;

import io.barnabas.api.fetch.FetchSource;
import io.barnabas.replica.Replica;
import io.barnabas.world.Clock;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A fetch within a fetch session. It reads only the partitions that may have changed. The client is
 * up to date on the others, and the session listens to their replicas.
 */
final class SessionFetch implements FetchSource<FetchResult> {
  private final FetchReader reader;
  private final FetchSession session;
  private final Clock clock;
  private volatile ReadyPartitions.@Nullable Taken last;
  private volatile @Nullable Runnable waiting;

  SessionFetch(FetchReader reader, FetchSession session, Clock clock) {
    this.reader = reader;
    this.session = session;
    this.clock = clock;
  }

  @Override
  public FetchResult readFirst() {
    return read(true);
  }

  @Override
  public FetchResult read() {
    return read(false);
  }

  private FetchResult read(boolean first) {
    ReadyPartitions.Taken taken = session.takeReady(clock.nanoTime());
    last = taken;
    boolean done = false;
    try {
      List<FetchedPartition> due = session.partitions(taken.keys());
      int others = session.partitionCount() - due.size();
      FetchResult result = reader.read(due, others, first, this::listenTo);
      session.ready().moveToEnd(partitionsToReadAgain(result));
      done = true;
      return result;
    } finally {
      if (!done) {
        session.ready().add(taken.keys());
      }
    }
  }

  private void listenTo(FetchedPartition partition, Replica replica) {
    session.listenTo(partition, replica, reader);
  }

  /**
   * Returns the partitions that must be read again even if their replicas do not change. Those that
   * returned records come last, for fairness.
   */
  private List<FetchedPartition.Key> partitionsToReadAgain(FetchResult result) {
    List<FetchedPartition.Key> unsent = new ArrayList<>();
    List<FetchedPartition.Key> sent = new ArrayList<>();
    session.locked(() -> {
      for (int i = 0; i < result.size(); i++) {
        if (!reader.isClientUpToDate(result, i)) {
          (result.hasRecords(i) ? sent : unsent).add(result.partition(i).key());
        }
      }
      return true;
    });
    unsent.addAll(sent);
    return unsent;
  }

  @Override
  public void listen(Runnable wake) {
    ReadyPartitions.Taken since = last;
    if (since != null) {
      waiting = wake;
      session.ready().listen(wake, since);
    }
  }

  @Override
  public void stopListening() {
    Runnable wake = waiting;
    if (wake != null) {
      session.ready().removeListener(wake);
    }
  }
}
