package io.barnabas.quorum.ratis;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.function.LongPredicate;
import org.apache.ratis.server.RaftServer;

/**
 * Tells which entries a follower has taken from a leader and not forced yet. Ratis (3.3.0) takes a
 * request for a repetition if it begins at the same index as such a request. It then confirms all
 * its entries and writes none, also if they are more or of another term. So such a request must
 * wait at the {@link Gate}.
 */
final class EntriesUnderWay implements LongPredicate {
  private final Object indices;
  private final Method termAt;

  /** Ratis has no public way to them. */
  EntriesUnderWay(RaftServer.Division division) {
    try {
      Field field = division.getClass().getDeclaredField("appendLogTermIndices");
      field.setAccessible(true);
      indices = field.get(division);
      termAt = indices.getClass().getDeclaredMethod("getTerm", long.class);
      termAt.setAccessible(true);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("This version of Ratis has another server than 3.3.0", e);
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
