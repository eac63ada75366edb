package io.barnabas.tiering.upload;

import io.barnabas.log.settings.LocalRetention;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.tiered.UploadBacklog;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.Replica;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.state.LogSummary;
import io.barnabas.tiering.state.TieringNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/**
 * When a topic's segments are uploaded, and when they expire. A limit of -1 is never reached.
 *
 * @param copies false with remote.log.copy.disable
 */
record TieringPolicy(
    boolean copies, long lagMs, long lagBytes, long retentionMs, long retentionBytes) {
  static TieringPolicy of(TieringNode node, Replica replica) {
    ClusterImage image = node.image();
    Map<String, String> settings = new HashMap<>(node.live().topicDefaults(image));
    settings.putAll(
        image.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, replica.id().topic())));
    LogConfig config = replica.log().config();
    long lagMs = Long.parseLong(settings.getOrDefault("remote.copy.lag.ms", "0"));
    long lagBytes = Long.parseLong(settings.getOrDefault("remote.copy.lag.bytes", "-1"));
    boolean expires =
        config.cleanupPolicy().contains("delete")
            && image.mirrors().topic(replica.id().topicId()).isEmpty();
    return new TieringPolicy(
        !Boolean.parseBoolean(settings.get("remote.log.copy.disable")),
        lagMs >= 0 ? lagMs : config.localRetention().map(LocalRetention::ms).orElse(-1L),
        lagBytes >= 0 ? lagBytes : config.localRetention().map(LocalRetention::bytes).orElse(-1L),
        expires ? config.retentionMs() : -1,
        expires ? config.retentionBytes() : -1);
  }

  boolean isUploadDue(UploadBacklog backlog, long nowMs) {
    if (!copies || backlog.closedSegments() == 0) {
      return false;
    }
    long ageMs = nowMs - backlog.nextMaxTimestampMs();
    // The next segment is assumed to be of average size.
    long newerBytes = backlog.totalBytes() - backlog.closedBytes() / backlog.closedSegments();
    return (lagMs >= 0 && (ageMs >= lagMs || ageMs < 0))
        || (lagBytes >= 0 && newerBytes >= lagBytes);
  }

  /** The oldest segment, if retention deletes it. Failed uploads do not count toward the size. */
  Optional<RemoteSegment> oldestSegmentIfExpired(LogSummary log, long localBytes, long nowMs) {
    long totalBytes = log.sizeBytes() + localBytes;
    return log.segment()
        .filter(oldest ->
            (retentionMs >= 0 && nowMs - timeMs(oldest) > retentionMs)
                || (retentionBytes >= 0 && totalBytes - oldest.sizeBytes() >= retentionBytes));
  }

  static long timeMs(RemoteSegment segment) {
    return segment.maxTimestampMs() >= 0
        ? segment.maxTimestampMs()
        : UploadIds.timeMs(segment.id().uploadId());
  }
}
