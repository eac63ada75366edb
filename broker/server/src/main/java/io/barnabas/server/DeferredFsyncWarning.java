package io.barnabas.server;

import io.barnabas.metadata.ClusterImage;
import java.util.Map;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a warning, at startup and on changes, if log.flush.interval.messages lets this node
 * acknowledge records before they are fsynced. Must get metadata images in order, from one thread
 * at a time.
 */
final class DeferredFsyncWarning {
  private static final Logger LOG = LoggerFactory.getLogger(DeferredFsyncWarning.class);
  private static final String FLUSH_MESSAGES = "flush.messages";
  private static final String EACH = "1";

  private final Function<ClusterImage, Map<String, String>> defaults;
  private Object looked = "nothing yet";
  private String known = EACH;

  /**
   * Creates a warning that has not been logged yet.
   *
   * @param defaults returns this node's defaults for topic settings, as of an image
   */
  DeferredFsyncWarning(Function<ClusterImage, Map<String, String>> defaults) {
    this.defaults = defaults;
  }

  /**
   * Logs the warning if the default of flush.messages has changed to a value other than 1. Returns
   * whether it has logged.
   */
  boolean accept(ClusterImage image) {
    Object configs = image.configs();
    if (configs.equals(looked)) {
      return false;
    }
    looked = configs;
    String before = known;
    known = defaults.apply(image).getOrDefault(FLUSH_MESSAGES, EACH);
    if (known.equals(before) || known.equals(EACH)) {
      return false;
    }
    LOG.warn(
        "log.flush.interval.messages is {} here: a crash of this node may take acknowledged records"
            + " of topics without a flush.messages of their own, and it is not relied on for these"
            + " afterwards",
        known);
    return true;
  }
}
