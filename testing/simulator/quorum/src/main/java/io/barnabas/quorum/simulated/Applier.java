package io.barnabas.quorum.simulated;

import io.barnabas.quorum.CommitListener;
import io.barnabas.quorum.Leadership;
import io.barnabas.world.Monitor;
import io.barnabas.world.WorldThread;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * In one life of a member, passes committed entries to the listener and outcomes to the proposers.
 */
final class Applier {
  private static final int MAX_WAITING = 64;
  private static final long CLOSING_NANOS = 1_000_000_000;

  private record Proposal(long expectedIndex, Content data, CompletableFuture<Boolean> outcome) {}

  private final NodeQuorum node;
  private final Member member;
  private final Monitor monitor;
  private final List<Proposal> waiting = new ArrayList<>();
  private final ProposalOutcomes responses;
  private Leadership told = Leadership.NONE;
  private long applied;
  private boolean closed;
  private @Nullable CommitListener listener;
  private @Nullable WorldThread thread;

  Applier(NodeQuorum node, Member member) {
    this.node = node;
    this.member = member;
    responses = new ProposalOutcomes(node);
    monitor = node.machine().threads().newMonitor();
  }

  /** The leadership that the listener was last told of. */
  Leadership told() {
    return told;
  }

  /** The last position that the listener was told of. */
  long applied() {
    return applied;
  }

  boolean isFull() {
    return waiting.size() >= MAX_WAITING;
  }

  CompletableFuture<Boolean> add(long expectedIndex, Content data) {
    CompletableFuture<Boolean> outcome = new CompletableFuture<>();
    waiting.add(new Proposal(expectedIndex, data, outcome));
    return outcome;
  }

  /** Passes the committed entries to the listener, on the caller's thread. */
  void replay(CommitListener newListener) {
    listener = newListener;
    while (hasEntries()) {
      applyNext(newListener);
    }
  }

  void start() {
    thread = node.machine().threads().startPlatform("barnabas-quorum", this::run);
  }

  /** There may be something to tell. */
  void wake() {
    monitor.lock();
    try {
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
  }

  /** Waits for the proposed entries as long as they can still be committed, and then ends. */
  void close() {
    long deadlineNanos = node.machine().clock().nanoTime() + CLOSING_NANOS;
    monitor.lock();
    try {
      boolean inTime = true;
      while (inTime && !waiting.isEmpty() && node.leads()) {
        inTime = monitor.awaitUntil(deadlineNanos);
      }
      closed = true;
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
    if (thread != null) {
      thread.join();
    }
    finish(Long.MAX_VALUE, Optional.empty(), "The quorum is closed");
    responses.end();
  }

  private void run() {
    CommitListener to = listener;
    while (to != null && awaitNews()) {
      Leadership now = node.view();
      if (!now.equals(told)) {
        told = now;
        to.onLeadershipChanged(now);
      } else if (hasEntries()) {
        applyNext(to);
      }
      wake();
    }
  }

  private boolean awaitNews() {
    monitor.lock();
    try {
      while (!closed && !hasEntries() && node.view().equals(told)) {
        monitor.await();
      }
      return !closed;
    } finally {
      monitor.unlock();
    }
  }

  private boolean hasEntries() {
    return member.committed() > applied;
  }

  private void applyNext(CommitListener to) {
    RaftLog log = member.log;
    if (applied < log.base().position()) {
      Message.Snapshot snapshot = member.snapshot().orElseThrow();
      applied = snapshot.base().position();
      to.loadSnapshot(snapshot.base().index(), snapshot.state().bytes());
      finish(snapshot.base().index(), Optional.empty(), "A snapshot came in its place");
      return;
    }
    applied++;
    LogEntry entry = log.at(applied);
    if (entry.takesEffect()) {
      to.committed(entry.index(), entry.data().bytes());
      finish(entry.index(), Optional.of(entry.data()), "");
    } else {
      refuse(entry.data());
    }
    snapshotIfDue(to);
  }

  private void snapshotIfDue(CommitListener to) {
    RaftLog log = member.log;
    if (applied - log.base().position() >= node.options().entriesBeforeSnapshot()) {
      member.takeSnapshot(applied, new Content(to.snapshot()));
    }
  }

  /**
   * Completes the proposals that cannot become an entry any more.
   *
   * @param index of the newest entry
   * @param data that entry, if it is known
   * @param why the entry is not known
   */
  private void finish(long index, Optional<Content> data, String why) {
    List<Proposal> done = waiting.stream().filter(one -> one.expectedIndex() < index).toList();
    waiting.removeAll(done);
    done.forEach(one -> responses.give(one.outcome(), data.map(entry -> entry == one.data()), why));
  }

  /** An entry was committed without effect. */
  private void refuse(Content data) {
    List<Proposal> done = waiting.stream().filter(one -> one.data() == data).toList();
    waiting.removeAll(done);
    done.forEach(one -> responses.give(one.outcome(), Optional.of(false), ""));
  }
}
