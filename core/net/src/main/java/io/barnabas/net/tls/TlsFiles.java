package io.barnabas.net.tls;

import io.barnabas.net.NetworkDeclarations;
import io.barnabas.world.tasks.TaskBoard;
import io.barnabas.world.tasks.TaskStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads one listener's key store and trust store when their files change. Not thread-safe; its
 * methods block on the disk.
 */
public final class TlsFiles {
  private static final Logger LOG = LoggerFactory.getLogger(TlsFiles.class);

  private TlsEngines inUse;

  /**
   * The reason why changed files could not be used at the last check, so that it is logged once.
   */
  private String unusable = "";

  /** The callback through which a listener switches to reloaded keys and certificates. */
  @FunctionalInterface
  public interface Use {
    /**
     * Makes the listener use the reloaded keys and certificates for new connections.
     *
     * @throws TlsException if they cannot be used; nothing has changed then
     */
    void install(TlsEngines renewed) throws TlsException;
  }

  /** Starts from the keys and certificates that the listener currently uses. */
  public TlsFiles(TlsEngines inUse) {
    this.inUse = inUse;
  }

  /**
   * Reloads the key store and trust store if their files have changed, and passes them to the
   * callback if they are valid. Otherwise logs the error once, and the old ones stay in use.
   */
  public void reloadIfChanged(TaskBoard tasks, Use use) {
    TaskStatus status = tasks.of(NetworkDeclarations.CERTIFICATES);
    String listener = inUse.settings().listener();
    if (!inUse.isOutdated()) {
      status.succeeded(listener);
      return;
    }
    try {
      TlsEngines renewed = TlsEngines.load(inUse.settings());
      use.install(renewed);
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
