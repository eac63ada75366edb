package io.barnabas.quorum.ratis.group;

import io.barnabas.quorum.ratis.transport.RaftRequestAdmission;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.function.LongPredicate;
import org.apache.ratis.server.RaftServer;

/**
 * Tests whether the entry at an index was received from a leader but is not fsynced yet. Ratis
 * (3.3.0) drops a request if one of its terms starts at the same index as in an unflushed request,
 * but still confirms the dropped entries. So the {@link RaftRequestAdmission} delays a request that
 * overlaps such entries.
 */
public final class UnflushedEntries implements LongPredicate {
  private final Object indices;
  private final Method termAt;
  private final Map<?, ?> requests;

  /**
   * Attaches by reflection to the private field in which Ratis tracks a follower's unflushed
   * entries.
   */
  public UnflushedEntries(RaftServer.Division division) {
    try {
      Field field = division.getClass().getDeclaredField("appendLogTermIndices");
      field.setAccessible(true);
      indices = field.get(division);
      termAt = indices.getClass().getDeclaredMethod("getTerm", long.class);
      termAt.setAccessible(true);
      Field map = indices.getClass().getDeclaredField("map");
      map.setAccessible(true);
      requests = (Map<?, ?>) map.get(indices);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("This version of Ratis has another server than 3.3.0", e);
    }
  }

  /** Returns whether every entry that was received is fsynced. */
  boolean isEmpty() {
    // Ratis guards the map with this lock.
    synchronized (indices) {
      return requests.isEmpty();
    }
  }

  @Override
  public boolean test(long index) {
    try {
      return termAt.invoke(indices, index) != null;
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Ratis does not tell its entries under way", e);
    }
  }
}
