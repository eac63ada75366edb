package io.barnabas.queues.window;

import io.barnabas.coordinator.share.DeadLetterCause;
import io.barnabas.coordinator.share.DeliveryState;
import io.barnabas.coordinator.share.StateRange;

/**
 * Adjacent unfinished records in the same state.
 *
 * @param holder the member that has the lock; empty unless acquired
 * @param dueMs the end of the lock or back-off, by the monotonic clock
 */
record Range(
    long first,
    long last,
    Status status,
    int deliveryCount,
    String holder,
    long dueMs,
    DeadLetterCause cause) {
  enum Status {
    AVAILABLE,
    ACQUIRED,
    BACKING_OFF,
    ARCHIVING
  }

  static Range available(long first, long last, int deliveryCount) {
    return new Range(first, last, Status.AVAILABLE, deliveryCount, "", 0, DeadLetterCause.NONE);
  }

  long size() {
    return last - first + 1;
  }

  Range at(long newFirst, long newLast) {
    return new Range(newFirst, newLast, status, deliveryCount, holder, dueMs, cause);
  }

  Range acquired(String member, int count, long untilMs) {
    return new Range(first, last, Status.ACQUIRED, count, member, untilMs, DeadLetterCause.NONE);
  }

  Range backingOff(long untilMs) {
    return new Range(
        first, last, Status.BACKING_OFF, deliveryCount, "", untilMs, DeadLetterCause.NONE);
  }

  Range archiving(DeadLetterCause why) {
    return new Range(first, last, Status.ARCHIVING, deliveryCount, "", 0, why);
  }

  StateRange stored(DeliveryState state, long notBeforeMs) {
    return new StateRange(
        first,
        last,
        state,
        deliveryCount,
        notBeforeMs,
        state == DeliveryState.ARCHIVING ? cause : DeadLetterCause.NONE);
  }
}
