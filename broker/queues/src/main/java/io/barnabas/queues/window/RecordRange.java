package io.barnabas.queues.window;

import io.barnabas.queues.state.DeadLetterCause;
import io.barnabas.queues.state.DeliveryState;
import io.barnabas.queues.state.StateRange;

/**
 * Adjacent unfinished records in the same state.
 *
 * @param holder the member that has the lock; empty unless acquired
 * @param dueMs the end of the lock or back-off, by the monotonic clock
 */
record RecordRange(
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

  static RecordRange available(long first, long last, int deliveryCount) {
    return new RecordRange(
        first, last, Status.AVAILABLE, deliveryCount, "", 0, DeadLetterCause.NONE);
  }

  long size() {
    return last - first + 1;
  }

  RecordRange withOffsets(long newFirst, long newLast) {
    return new RecordRange(newFirst, newLast, status, deliveryCount, holder, dueMs, cause);
  }

  RecordRange acquired(String member, int count, long untilMs) {
    return new RecordRange(
        first, last, Status.ACQUIRED, count, member, untilMs, DeadLetterCause.NONE);
  }

  RecordRange backingOff(long untilMs) {
    return new RecordRange(
        first, last, Status.BACKING_OFF, deliveryCount, "", untilMs, DeadLetterCause.NONE);
  }

  RecordRange archiving(DeadLetterCause why) {
    return new RecordRange(first, last, Status.ARCHIVING, deliveryCount, "", 0, why);
  }

  StateRange toStateRange(DeliveryState state, long notBeforeMs) {
    return new StateRange(
        first,
        last,
        state,
        deliveryCount,
        notBeforeMs,
        state == DeliveryState.ARCHIVING ? cause : DeadLetterCause.NONE);
  }
}
