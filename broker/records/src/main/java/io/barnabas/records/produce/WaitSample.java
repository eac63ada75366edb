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

  /** Records how long the leader's flush of the write took. */
  @Override
  public void accept(Errors outcome) {
    diskNanos = clock.nanoTime() - beganNanos;
  }

  @Override
  public boolean isAbandoned() {
    return isOver;
  }

  /**
   * Ends the measurement when the response is sent, and adds the times spent on the disk and on the
   * followers to the client's activity.
   */
  void end(ClientActivity client) {
    isOver = true;
    long nanos = clock.nanoTime() - beganNanos;
    long forDiskNanos = Math.min(diskNanos, nanos);
    client.recordWriteWait(forDiskNanos, nanos - forDiskNanos);
  }
}
