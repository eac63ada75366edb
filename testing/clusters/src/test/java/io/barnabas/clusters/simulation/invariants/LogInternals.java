package io.barnabas.clusters.simulation.invariants;

import static java.util.Objects.requireNonNull;

import io.barnabas.log.PartitionLog;
import io.barnabas.log.partition.LogContext;
import io.barnabas.log.partition.LogParts;
import io.barnabas.log.partition.LogProducers;
import io.barnabas.log.partition.LogState;
import io.barnabas.log.producer.ProducerStates;
import io.barnabas.log.segment.AbortedTransaction;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.TransactionIndex;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Reads the private state of an open log by reflection. The log's own methods wait for locks, use
 * up injected disk faults and rebuild lost indexes, so calling them would change the run.
 */
final class LogInternals {
  private static final Field PARTS = field(PartitionLog.class, "parts");
  private static final Field LOCK = field(LogContext.class, "lock");
  private static final Field MAINTENANCE = field(LogContext.class, "maintenance");
  private static final Field PRODUCERS = field(LogProducers.class, "states");
  private static final Field SUFFIX = field(TransactionIndex.class, "suffix");
  private static final Field ENTRIES = field(TransactionIndex.class, "entries");
  private static final Field STORED = field(ENTRIES.getType(), "stored");
  private static final Field RECENT = field(ENTRIES.getType(), "recent");
  private static final Field RECENT_COUNT = field(ENTRIES.getType(), "recentCount");

  /** The size of an entry in Kafka's transaction index. */
  private static final int ENTRY_BYTES = 34;

  private final LogParts parts;
  private final ReentrantLock lock;
  private final ReentrantLock maintenance;

  LogInternals(PartitionLog log) {
    parts = (LogParts) read(PARTS, log);
    lock = (ReentrantLock) read(LOCK, parts.context());
    maintenance = (ReentrantLock) read(MAINTENANCE, parts.context());
  }

  LogState state() {
    return parts.segments().state();
  }

  /** Whether an append or a truncation may be half done. */
  boolean isChanging() {
    return lock.isLocked();
  }

  /** Whether the files of closed segments may be in the middle of a replacement or a removal. */
  boolean isInMaintenance() {
    return maintenance.isLocked();
  }

  ProducerStates producers() {
    return (ProducerStates) read(PRODUCERS, parts.producers());
  }

  /**
   * The entries of a segment's transaction index. Empty if its file is lost, because the log then
   * rebuilds the index before it serves any entry.
   */
  static Optional<List<AbortedTransaction>> aborted(Segment segment, SimulatedDisk disk)
      throws IOException {
    TransactionIndex index = segment.transactions();
    Object entries = read(ENTRIES, index);
    int storedBytes = (Integer) read(STORED, entries) * ENTRY_BYTES;
    ByteBuffer file = ByteBuffer.allocate(0);
    try {
      if (storedBytes > 0) {
        String suffix = (String) read(SUFFIX, index);
        file = ByteBuffer.wrap(disk.contentAsWritten(segment.path(suffix), 0, storedBytes));
      }
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
    if (index.isLost() || file.remaining() < storedBytes) {
      return Optional.empty();
    }
    List<AbortedTransaction> all = new ArrayList<>();
    while (file.hasRemaining()) {
      file.position(file.position() + Short.BYTES);
      all.add(
          new AbortedTransaction(file.getLong(), file.getLong(), file.getLong(), file.getLong()));
    }
    AbortedTransaction[] recent = (AbortedTransaction[]) read(RECENT, entries);
    all.addAll(Arrays.asList(recent).subList(0, (Integer) read(RECENT_COUNT, entries)));
    return Optional.of(all);
  }

  private static Field field(Class<?> owner, String name) {
    try {
      Field field = owner.getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw new LinkageError("The invariants need %s.%s".formatted(owner.getName(), name), e);
    }
  }

  private static Object read(Field field, Object owner) {
    try {
      return requireNonNull(field.get(owner));
    } catch (IllegalAccessException e) {
      throw new LinkageError(field.toString(), e);
    }
  }
}
