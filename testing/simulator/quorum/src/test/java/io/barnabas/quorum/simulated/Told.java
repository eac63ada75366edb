package io.barnabas.quorum.simulated;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.quorum.CommitListener;
import io.barnabas.quorum.Leadership;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A listener whose state is the list of all entries, as text. Safe for use by any thread. */
final class Told implements CommitListener {
  private final List<String> entries = new ArrayList<>();
  private volatile Leadership leadership = Leadership.NONE;

  @Override
  public synchronized void loadSnapshot(long index, byte[] snapshot) {
    List<String> loaded = new String(snapshot, UTF_8).lines().toList();
    if (loaded.size() != index || !loaded.subList(0, entries.size()).equals(entries)) {
      throw new IllegalStateException("A snapshot of %s after %s".formatted(loaded, entries));
    }
    entries.clear();
    entries.addAll(loaded);
  }

  @Override
  public synchronized void committed(long index, byte[] entry) {
    if (index != entries.size() + 1) {
      throw new IllegalStateException("Entry %s after %s".formatted(index, entries.size()));
    }
    entries.add(new String(entry, UTF_8));
  }

  @Override
  public synchronized byte[] snapshot() {
    return String.join("\n", entries).getBytes(UTF_8);
  }

  @Override
  public void onLeadershipChanged(Leadership newLeadership) {
    if (newLeadership.epoch() < leadership.epoch()) {
      throw new IllegalStateException(newLeadership + " after " + leadership);
    }
    leadership = newLeadership;
  }

  @Override
  public void failed(IOException cause) {
    throw new IllegalStateException(cause);
  }

  /** A copy. */
  synchronized List<String> entries() {
    return new ArrayList<>(entries);
  }

  Leadership leadership() {
    return leadership;
  }
}
