package io.barnabas.net.tls;

import io.barnabas.net.NetworkDeclarations;
import io.barnabas.world.tasks.TaskBoard;
import io.barnabas.world.tasks.TaskStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows one listener's files with keys and certificates. For one thread at a time; waits for the
 * disk.
 */
public final class TlsFiles {
  private static final Logger LOG = LoggerFactory.getLogger(TlsFiles.class);

  private TlsEngines inUse;

  /**
   * The reason why changed files could not be used at the last check, so that it is logged once.
   */
  private String unusable = "";

  /** The listener's way to take up new keys and certificates. */
  @FunctionalInterface
  public interface Use {
    /**
     * Uses these for new connections.
     *
     * @throws TlsException if they cannot be used; nothing has changed then
     */
    void of(TlsEngines renewed) throws TlsException;
  }

  /** Begins with the content that the listener uses now. */
  public TlsFiles(TlsEngines inUse) {
    this.inUse = inUse;
  }

  /** Reads the files again if they have changed, and passes on their content if it is valid. */
  public void renew(TaskBoard tasks, Use use) {
    TaskStatus status = tasks.of(NetworkDeclarations.CERTIFICATES);
    String listener = inUse.settings().listener();
    if (!inUse.isOutdated()) {
      status.succeeded(listener);
      return;
    }
    try {
      TlsEngines renewed = TlsEngines.load(inUse.settings());
      use.of(renewed);
      inUse = renewed;
      unusable = "";
      status.succeeded(listener);
      LOG.info("The listener {} uses its new keys and certificates", listener);
    } catch (TlsException e) {
      String reason = String.valueOf(e.getMessage());
      if (!reason.equals(unusable)) {
        LOG.error("{}. The previous ones stay in use until the files are corrected.", reason);
      }
      unusable = reason;
      status.failed(listener, reason);
    }
  }
}
