package io.barnabas.quorum.ratis.group;

import java.lang.reflect.Field;
import java.util.function.IntSupplier;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;

/**
 * Replaces Ratis's election timeouts by ones that are multiplied by a changing factor. Ratis
 * (3.3.0) itself reads its settings only when a group starts. Thread-safe.
 *
 * @param own the configured timeouts
 */
record ElectionTimeouts(RaftServer.Division division, DivisionProperties own, IntSupplier factor)
    implements DivisionProperties {

  /**
   * Makes a newly started Raft group multiply its election timeouts by the supplied factor, by
   * replacing a private field of Ratis.
   */
  static void install(RaftServer.Division division, IntSupplier factor) {
    try {
      Field field = division.getClass().getDeclaredField("divisionProperties");
      field.setAccessible(true);
      field.set(division, new ElectionTimeouts(division, division.properties(), factor));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("This version of Ratis has another server than 3.3.0", e);
    }
  }

  /**
   * Returns the minimum election timeout times the factor. On a leader it is not multiplied,
   * because the heartbeat interval derives from it and the followers may have a smaller factor.
   */
  @Override
  public TimeDuration minRpcTimeout() {
    return own.minRpcTimeout().multiply(division.getInfo().isLeader() ? 1 : factor.getAsInt());
  }

  @Override
  public TimeDuration maxRpcTimeout() {
    return own.maxRpcTimeout().multiply(factor.getAsInt());
  }

  @Override
  public TimeDuration rpcSleepTime() {
    return own.rpcSleepTime();
  }

  @Override
  public TimeDuration rpcSlownessTimeout() {
    return own.rpcSlownessTimeout();
  }
}
