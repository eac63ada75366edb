package io.barnabas.records.replication;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.records.stream.StreamMode;
import io.barnabas.replica.throttle.ThrottleSettings;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.LiveSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.jspecify.annotations.Nullable;

/** The settings of followers' fetches, and the throttles of replicas that are being copied. */
public final class ReplicationSettings {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  static final Setting<Long> MAX_LAG_MS =
      DECLARE
          .ofLong("replica.lag.time.max.ms", 30_000, atLeast(1))
          .doc(HIGH, "A follower leaves the ISR if it has not caught up for this long.");
  static final Setting<Integer> FETCH_WAIT_MS =
      DECLARE
          .ofInt("replica.fetch.wait.max.ms", 500, between(0, 10_000))
          .nearest(given -> Math.clamp(given, 0, 10_000))
          .doc(
              HIGH,
              "How long a follower's fetch waits at a leader that has no new records; much less"
                  + " than replica.lag.time.max.ms.");
  static final Setting<Boolean> SKIP_LOST_RECORDS =
      DECLARE
          .ofBoolean("log.recovery.skip.lost.records", true)
          .doc(
              "Whether a partition goes on by itself if no replica can read some of its records. It"
                  + " skips their offsets, and the status reports the loss until an operator"
                  + " accepts it. If false, the partition stays offline until its files are put"
                  + " back or an unclean election is run. Internal topics and _schemas always stay"
                  + " offline.");
  static final Setting<Integer> FETCHERS =
      DECLARE
          .ofInt("num.replica.fetchers", 1, atLeast(1))
          .live()
          .doc(
              HIGH,
              "How many threads fetch from each leader, at least; more than 16 count as 16. A node"
                  + " with many processors and few leaders uses up to four by itself. After a"
                  + " change, a partition moves to another thread when its leader changes. Below"
                  + " barnabas.version 2 there is always one thread.");

  private static final Setting<String> STREAM_MODE =
      DECLARE
          .ofString("replica.stream.mode", "auto", ValidString.in("auto", "always", "never"))
          .live()
          .doc(
              "Whether leaders stream records to in-sync followers, without waiting for their next"
                  + " fetch. With auto, a follower uses a stream if the round trip to its leader"
                  + " takes at least 0.5 ms. With never, a node neither opens nor serves streams."
                  + " Below barnabas.version 4 there are no streams.");

  static final Setting<Integer> FETCH_MIN_BYTES =
      DECLARE
          .ofInt("replica.fetch.min.bytes", 1, atLeast(0))
          .nearest(given -> Math.max(given, 0))
          .doc(
              HIGH,
              "How many bytes complete a follower's fetch before replica.fetch.wait.max.ms. A"
                  + " stream does not wait for them.");
  static final Setting<Integer> FETCH_PARTITION_BYTES =
      DECLARE
          .ofInt("replica.fetch.max.bytes", 1 << 20, atLeast(0))
          .doc(
              "How many bytes of one partition a follower fetches at once; a first batch may be"
                  + " longer. Where replication is streamed, a follower that catches up without a"
                  + " throttle fetches up to eight times as much.");
  static final Setting<Integer> FETCH_RESPONSE_BYTES =
      DECLARE
          .ofInt("replica.fetch.response.max.bytes", 10 << 20, between(0, 64 << 20))
          .nearest(given -> Math.min(given, 64 << 20))
          .doc(
              "How many bytes of all partitions a follower fetches at once from one leader, divided"
                  + " among its threads; a first batch may be longer. It also limits the window of"
                  + " each stream. Where records are streamed, each thread may fetch one window.");
  private static final Setting<Long> LEADER_RATE =
      DECLARE
          .ofLong("leader.replication.throttled.rate", Long.MAX_VALUE, atLeast(0))
          .internal()
          .live()
          .doc(
              "How many bytes a second the broker sends for its replicas that a topic names in"
                  + " leader.replication.throttled.replicas. Followers in the ISR are never"
                  + " throttled, but the bytes sent to them count.");
  private static final Setting<Long> FOLLOWER_RATE =
      DECLARE
          .ofLong("follower.replication.throttled.rate", Long.MAX_VALUE, atLeast(0))
          .internal()
          .live()
          .doc(
              "How many bytes a second the broker fetches for its replicas that a topic names in"
                  + " follower.replication.throttled.replicas. Replicas that do not lag are never"
                  + " throttled, but the bytes fetched for them count.");
  private static final Setting<Long> MOVE_RATE =
      DECLARE
          .ofLong("replica.alter.log.dirs.io.max.bytes.per.second", Long.MAX_VALUE, atLeast(0))
          .internal()
          .live()
          .doc(
              "How many bytes a second the broker copies from one of its data directories to"
                  + " another, for replicas that are moved there.");
  private static final Setting<Integer> WINDOWS =
      DECLARE
          .ofInt("replication.quota.window.num", 11, between(1, 1_000))
          .nearest(given -> Math.min(given, 1_000))
          .doc(
              LOW,
              "How many windows the replication throttles are averaged over, the present one among"
                  + " them.");
  private static final Setting<Integer> WINDOW_SECONDS =
      DECLARE
          .ofInt("replication.quota.window.size.seconds", 1, between(1, 3_600))
          .nearest(given -> Math.min(given, 3_600))
          .doc(LOW, "The length of one window of the replication throttles.");

  /** The declarations of the replication settings, for the node's catalog of settings. */
  public static final Declarations ALL = DECLARE.build();

  private ReplicationSettings() {}

  /**
   * Returns a source of the stream mode that the newest metadata image allows. It is cheap enough
   * to be asked for every request.
   */
  public static Supplier<StreamMode> streamMode(LiveSettings live, Supplier<ClusterImage> images) {
    record Known(long imageVersion, StreamMode mode) {}
    AtomicReference<@Nullable Known> last = new AtomicReference<>();
    return () -> {
      ClusterImage image = images.get();
      Known known = last.get();
      if (known == null || known.imageVersion() != image.version()) {
        StreamMode mode =
            Features.release(image) < ReleaseLevels.STREAMED_REPLICATION
                ? StreamMode.NEVER
                : StreamMode.valueOf(live.asOf(image).get(STREAM_MODE).toUpperCase(Locale.ROOT));
        known = new Known(image.version(), mode);
        last.set(known);
      }
      return known.mode();
    };
  }

  static ThrottleSettings throttles(LiveSettings live) {
    return new ThrottleSettings(
        image -> {
          NodeSettings now = live.asOf(image);
          return new ThrottleSettings.Rates(
              now.get(LEADER_RATE), now.get(FOLLOWER_RATE), now.get(MOVE_RATE));
        },
        live.atStart().get(WINDOWS),
        live.atStart().get(WINDOW_SECONDS));
  }
}
