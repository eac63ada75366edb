package io.barnabas.quorum.ratis.group;

import java.lang.reflect.Field;
import java.util.function.IntSupplier;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;

/**
 * Ratis's timeouts, stretched by a factor. Ratis (3.3.0) reads its settings only when a group
 * starts. Thread-safe.
 *
 * @param own the timeouts of the settings
 */
record ElectionTimeouts(RaftServer.Division division, DivisionProperties own, IntSupplier factor)
    implements DivisionProperties {

  /** Makes a group that has just begun follow the factor. */
  static void install(RaftServer.Division division, IntSupplier factor) {
    try {
      Field field = division.getClass().getDeclaredField("divisionProperties");
      field.setAccessible(true);
      field.set(division, new ElectionTimeouts(division, division.properties(), factor));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("This version of Ratis has another server than 3.3.0", e);
    }
  }

  /** A leader derives its heartbeats from this, and its followers may have a smaller factor. */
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
