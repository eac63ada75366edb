package io.barnabas.tiering.upload;

import io.barnabas.metadata.settings.TopicSettings;
import io.barnabas.tiering.format.RemoteSegment;
import java.util.Map;

/** The limits of a topic over both tiers. A limit of -1 is never reached. */
public record TotalRetention(long ms, long bytes) {
  public static TotalRetention of(Map<String, String> own, Map<String, String> defaults) {
    return TopicSettings.valueOf("cleanup.policy", own, defaults).contains("delete")
        ? new TotalRetention(
            Long.parseLong(TopicSettings.valueOf("retention.ms", own, defaults)),
            Long.parseLong(TopicSettings.valueOf("retention.bytes", own, defaults)))
        : new TotalRetention(-1, -1);
  }

  /**
   * Returns whether a segment is past retention by time, or by size given the number of newer bytes
   * that follow it.
   */
  public boolean hasExpired(RemoteSegment segment, long newerBytes, long nowMs) {
    return (ms >= 0 && nowMs - TieringPolicy.timeMs(segment) > ms)
        || (bytes >= 0 && newerBytes >= bytes);
  }
}
