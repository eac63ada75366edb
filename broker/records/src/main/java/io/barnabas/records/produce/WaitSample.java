package io.barnabas.records.produce;

import io.barnabas.net.ClientActivity;
import io.barnabas.replica.AppendListener;
import io.barnabas.world.Clock;
import org.apache.kafka.common.protocol.Errors;

/**
 * Measures how much of the wait of one write with acks=all is for the leader's disk. The rest is
 * for the followers. Thread-safe.
 */
final class WaitSample implements AppendListener {
  private final Clock clock;
  private final long beganNanos;
  private volatile long diskNanos = Long.MAX_VALUE;
  private volatile boolean isOver;

  WaitSample(Clock clock) {
    this.clock = clock;
    beganNanos = clock.nanoTime();
  }

  /** Hears that the leader's disk is done. */
  @Override
  public void accept(Errors outcome) {
    diskNanos = clock.nanoTime() - beganNanos;
  }

  @Override
  public boolean isAbandoned() {
    return isOver;
  }

  /** Called when the write gets its response. */
  void end(ClientActivity client) {
    isOver = true;
    long nanos = clock.nanoTime() - beganNanos;
    long forDiskNanos = Math.min(diskNanos, nanos);
    client.recordWriteWait(forDiskNanos, nanos - forDiskNanos);
  }
}
