package io.barnabas.security.commands;

import io.barnabas.control.Controller;
import io.barnabas.control.FutureFailures;
import io.barnabas.security.settings.SecurityDeclarations;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Alarm;
import io.barnabas.world.tasks.TaskStatus;
import java.time.Duration;
import org.apache.kafka.common.errors.NotControllerException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes expired delegation tokens at intervals, while this node's controller is active. */
public final class TokenExpiry implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TokenExpiry.class);

  private final World world;
  private final Controller controller;
  private final Duration interval;
  private final Alarm alarm;

  /** Schedules the first removal of expired tokens for one interval from now. */
  public TokenExpiry(World world, Controller controller, Duration interval) {
    this.world = world;
    alarm = new Alarm(world.clock());
    this.controller = controller;
    this.interval = interval;
    schedule();
  }

  private void schedule() {
    alarm.schedule(interval.toNanos(), this::submit);
  }

  private void submit() {
    var _ = controller.submit(new RemoveExpiredTokens()).whenComplete(this::onRemovalDone);
  }

  /**
   * Records the result of a removal and schedules the next. Runs on the controller's thread, so it
   * must not block.
   */
  private void onRemovalDone(Integer removed, @Nullable Throwable failure) {
    TaskStatus status = world.tasks().of(SecurityDeclarations.TOKEN_EXPIRY);
    if (failure == null) {
      status.succeeded();
      if (removed > 0) {
        LOG.info("The controller removed expired delegation tokens: {}", removed);
      }
    } else if (FutureFailures.cause(failure) instanceof NotControllerException) {
      status.markNotDue("");
    } else {
      String reason = String.valueOf(FutureFailures.cause(failure).getMessage());
      status.failed(reason);
      LOG.warn("Expired delegation tokens could not be removed: {}", reason);
    }
    schedule();
  }

  /** Cancels further removals. A removal that was already submitted still completes. */
  @Override
  public void close() {
    alarm.close();
  }
}
