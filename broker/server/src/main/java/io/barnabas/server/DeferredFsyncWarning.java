package io.barnabas.server;

import io.barnabas.metadata.ClusterImage;
import java.util.Map;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns the operator if this node by default acknowledges records before they are on its disk: at
 * the start, and when the setting changes. Gets images in order, from one thread at a time.
 */
final class DeferredFsyncWarning {
  private static final Logger LOG = LoggerFactory.getLogger(DeferredFsyncWarning.class);
  private static final String FLUSH_MESSAGES = "flush.messages";
  private static final String EACH = "1";

  private final Function<ClusterImage, Map<String, String>> defaults;
  private Object looked = "nothing yet";
  private String known = EACH;

  /**
   * Has logged nothing yet.
   *
   * @param defaults the values on this node for topics without values of their own
   */
  DeferredFsyncWarning(Function<ClusterImage, Map<String, String>> defaults) {
    this.defaults = defaults;
  }

  /** Logs the setting if it has changed since the last image. Returns whether it did. */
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
