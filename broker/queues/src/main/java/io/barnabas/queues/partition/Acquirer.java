package io.barnabas.queues.partition;

import io.barnabas.queues.window.Acquisition;
import io.barnabas.queues.window.DeliveryWindow;
import io.barnabas.queues.window.LogBatch;
import io.barnabas.queues.window.StepInputs;
import io.barnabas.world.Monitor;
import java.util.function.BooleanSupplier;

/**
 * Passes the batches that one fetch reads to the delivery window, to acquire their records. It
 * takes the share partition's lock separately for each batch, so that acknowledgements never wait
 * for a disk read.
 *
 * @param isWanted tests, under the lock, whether the share partition and the member's session still
 *     exist
 */
record Acquirer(
    Monitor lock,
    DeliveryWindow window,
    BooleanSupplier isWanted,
    Acquisition acquisition,
    StepInputs began)
    implements BatchReader.Taker {
  @Override
  public long nextOffset(long from) {
    return lock.locked(() ->
        acquisition.isComplete() || !isWanted.getAsBoolean()
            ? Long.MAX_VALUE
            : window.nextOffset(from, began.config()));
  }

  @Override
  public boolean acquireFrom(long from, LogBatch batch) {
    int before = acquisition.records();
    lock.runLocked(() -> {
      if (isWanted.getAsBoolean()) {
        window.skip(from, batch.firstOffset() - 1);
        window.acquire(acquisition, batch, began);
      }
    });
    return acquisition.records() > before;
  }
}
