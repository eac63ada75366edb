package io.barnabas.queues.settings;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.metadata.settings.ShareGroupSettings;
import io.barnabas.settings.NodeSettings;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The settings in effect for one share group: its own within the broker's bounds, or else the
 * broker's.
 *
 * @param backoffMs the wait before the first redelivery; 0 for none
 * @param maxBackoffMs the wait doubles up to this; equal to {@code backoffMs} if it is fixed
 * @param deliveryDelayMs the age at which a record is first delivered; 0 for at once
 * @param ttlMs the age at which a record expires; 0 for never
 * @param deadLetterTopic empty below level 2 of share.version
 * @param copyRecord whether a dead letter has the record's key and value
 */
public record ShareGroupConfig(
    int sessionTimeoutMs,
    int heartbeatIntervalMs,
    int lockDurationMs,
    int deliveryCountLimit,
    int maxRecordLocks,
    boolean readCommitted,
    boolean renewEnabled,
    OffsetReset offsetReset,
    long backoffMs,
    long maxBackoffMs,
    long deliveryDelayMs,
    long ttlMs,
    Optional<String> deadLetterTopic,
    boolean copyRecord) {
  /**
   * The number of heartbeats per session timeout that is used if the configured heartbeat interval
   * is not shorter than the session timeout.
   */
  private static final int HEARTBEATS_IN_SESSION = 3;

  private static final short DEAD_LETTERS_LEVEL = 2;

  /**
   * Returns a share group's effective settings from its own and the broker's. The group need not
   * exist.
   */
  public static ShareGroupConfig of(NodeSettings node, ClusterImage image, String group) {
    GroupBounds.Share bounds = node.part(GroupBounds.Share.class);
    Own own = new Own(image.configsOf(new ConfigResource(ConfigResource.Type.GROUP, group)));
    int sessionMs = own.within(ShareGroupSettings.SESSION_MS, bounds.sessionTimeoutMs());
    int heartbeatMs = own.within(ShareGroupSettings.HEARTBEAT_MS, bounds.heartbeatIntervalMs());
    long backoffMs =
        own.number(ShareGroupSettings.BACKOFF_MS, ShareGroupSettings.DEFAULT_BACKOFF_MS);
    long wantedMaxMs =
        switch (own.text(ShareGroupSettings.BACKOFF_MODE).orElse("off")) {
          case "fixed" -> backoffMs;
          case "exponential" -> own.number(ShareGroupSettings.MAX_BACKOFF_MS, Long.MAX_VALUE);
          default -> 0;
        };
    long maxBackoffMs = Math.min(wantedMaxMs, bounds.maxBackoffMs());
    return new ShareGroupConfig(
        sessionMs,
        heartbeatMs < sessionMs ? heartbeatMs : Math.ceilDiv(sessionMs, HEARTBEATS_IN_SESSION),
        own.within(ShareGroupSettings.LOCK_MS, bounds.lockDurationMs()),
        own.within(ShareGroupSettings.DELIVERY_LIMIT, bounds.deliveryCountLimit()),
        own.within(ShareGroupSettings.MAX_LOCKS, bounds.maxRecordLocks()),
        own.is(ShareGroupSettings.ISOLATION, "read_committed"),
        !own.is(ShareGroupSettings.RENEW, "false"),
        OffsetReset.parse(own.text(ShareGroupSettings.OFFSET_RESET).orElse("latest")),
        Math.min(backoffMs, maxBackoffMs),
        maxBackoffMs,
        own.number(ShareGroupSettings.DELAY_MS, 0),
        own.number(ShareGroupSettings.TTL_MS, 0),
        own.text(ShareGroupSettings.DEAD_LETTER_TOPIC)
            .filter(_ -> Features.shareVersion(image) >= DEAD_LETTERS_LEVEL),
        own.is(ShareGroupSettings.COPY_RECORD, "true"));
  }

  /** A group's stored settings. They are valid, but may have blanks and capital letters. */
  private record Own(Map<String, String> values) {
    Optional<String> text(String name) {
      return Optional.ofNullable(values.get(name))
          .map(String::trim)
          .filter(text -> !text.isEmpty());
    }

    boolean is(String name, String value) {
      return text(name).filter(value::equalsIgnoreCase).isPresent();
    }

    long number(String name, long byDefault) {
      return text(name).map(Long::parseLong).orElse(byDefault);
    }

    /**
     * Returns the group's value of a setting clamped to the bounds, or the default if it is not
     * set. If the bounds contradict each other, the minimum wins.
     */
    int within(String name, GroupBounds.Bounded bounds) {
      return text(name)
          .map(text -> Math.max(bounds.min(), Math.min(Integer.parseInt(text), bounds.max())))
          .orElse(bounds.byDefault());
    }
  }
}
