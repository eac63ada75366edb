package io.barnabas.quorum.ratis.config;

import io.barnabas.quorum.ratis.transport.CheckedTransport;
import io.barnabas.quorum.ratis.transport.LeadershipCheck;
import io.barnabas.quorum.ratis.transport.RatisTls;
import io.barnabas.quorum.ratis.transport.TlsOrPlainText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Ratis's settings, where its defaults are not ours. */
public final class RatisSettings {
  /** What Ratis adds to an entry, at most. */
  private static final int ENTRY_OVERHEAD_BYTES = 4096;

  private static final long SEGMENT_BYTES = 1 << 20;

  private RatisSettings() {}

  /** Ratis's settings are text, in which a comma separates directories. */
  public static RaftProperties of(RatisOptions options) throws IOException {
    String path = options.directory().toAbsolutePath().toString();
    if (path.contains(",") || path.contains("${")) {
      throw new IOException(
          "The path of the quorum's directory, %s, may have no comma and no ${".formatted(path));
    }
    RatisTuning tuning = options.tuning();
    RaftProperties properties = new RaftProperties();
    RaftConfigKeys.Rpc.setType(properties, new CheckedTransport());
    // Ratis takes up groups that it finds when it is built; ours is added later on.
    setStorage(properties, options.directory().resolve("none"));
    RaftServerConfigKeys.setRemovedGroupsDir(
        properties, options.directory().resolve("removed").toFile());
    times(properties);
    log(properties, tuning);
    snapshots(properties, tuning);
    threads(properties);
    network(properties, options, tuning);
    return properties;
  }

  /** Where groups are from now on. */
  public static void setStorage(RaftProperties properties, Path directory) {
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
  }

  /**
   * The election time-outs of a group that starts from now on. A member without a vote never stands
   * for election, so its timer sleeps for a day. Ratis (3.3.0) waits for that timer's thread when
   * the member gets a vote, and holds the lock that the thread takes whenever it wakes.
   */
  public static void setElectionTimeouts(
      RaftProperties properties, RatisTuning tuning, boolean votes) {
    TimeDuration day = TimeDuration.valueOf(1, TimeUnit.DAYS);
    RaftServerConfigKeys.Rpc.setTimeoutMin(
        properties, votes ? ms(tuning.electionTimeoutMinMs()) : day);
    RaftServerConfigKeys.Rpc.setTimeoutMax(
        properties, votes ? ms(tuning.electionTimeoutMaxMs()) : day);
    // As a group reads it, a leader that lost its majority does not stand again for so long.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
        properties, ms(tuning.electionTimeoutMaxMs()));
  }

  /** Until its first election has ended, a group reads these settings instead, each time anew. */
  public static void setFirstElectionTimeouts(RaftProperties properties, int factor) {
    TimeDuration min = RaftServerConfigKeys.Rpc.timeoutMin(properties, null).multiply(factor);
    TimeDuration max = RaftServerConfigKeys.Rpc.timeoutMax(properties, null).multiply(factor);
    // Ratis's timer ends if it ever reads a minimum above the maximum.
    if (max.compareTo(RaftServerConfigKeys.Rpc.firstElectionTimeoutMax(properties)) > 0) {
      RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, max);
    }
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, min);
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, max);
  }

  private static void times(RaftProperties properties) {
    RaftServerConfigKeys.Rpc.setSlownessTimeout(properties, TimeDuration.valueOf(1, TimeUnit.DAYS));
    // As the server reads it, a leader resigns after a pause of this length. Only its followers can
    // tell whether another one is needed.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, TimeDuration.ONE_DAY);
    // A process that was stopped for a minute would otherwise close its server for good.
    RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(9999, TimeUnit.DAYS));
    RaftServerConfigKeys.setStagingTimeout(properties, ms(5_000));
    RaftServerConfigKeys.setStagingCatchupGap(properties, 100);
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    // Leases are unsafe here: a node may be elected while a follower hears the leader
    // (LeaderWatch).
    RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, false);
    RaftServerConfigKeys.Read.setTimeout(properties, ms(10_000));
    RaftServerConfigKeys.RetryCache.setExpiryTime(properties, ms(5_000));
    // A follower that comes back is served after at most a tenth of a second, not five.
    RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, "1ms,10, 100ms,2000000000");
  }

  public static int entryBytes(RatisTuning tuning) {
    return tuning.maxEntryBytes() + ENTRY_OVERHEAD_BYTES;
  }

  private static void log(RaftProperties properties, RatisTuning tuning) {
    int entryBytes = entryBytes(tuning);
    // EntriesUnderWay needs this setting. It is Ratis's default.
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, true);
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(
        properties, SizeInBytes.valueOf(entryBytes));
    RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf(entryBytes + 8));
    RaftServerConfigKeys.Log.setPreallocatedSize(
        properties, SizeInBytes.valueOf(Math.min(64 << 10, entryBytes)));
    // Entries are purged only when a whole segment of them is no longer needed; one that is larger
    // than a segment is written into one all the same.
    RaftServerConfigKeys.Log.setSegmentSizeMax(
        properties, SizeInBytes.valueOf(Math.min(SEGMENT_BYTES, 2L * entryBytes)));
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 4);
    RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf(16 << 20));
    RaftServerConfigKeys.Log.setQueueByteLimit(
        properties, SizeInBytes.valueOf(Math.max(16L << 20, 2L * entryBytes)));
    RaftServerConfigKeys.Write.setByteLimit(
        properties, SizeInBytes.valueOf(Math.max(64L << 20, 8L * entryBytes)));
  }

  private static void snapshots(RaftProperties properties, RatisTuning tuning) {
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
    RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(
        properties, tuning.snapshotAfterEntries());
    RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenRemoveEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 2);
    // Otherwise a member that is away keeps all other nodes from purging their logs.
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
    RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, tuning.keptEntries());
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(
        properties, SizeInBytes.valueOf(1 << 20));
  }

  private static void threads(RaftProperties properties) {
    RaftServerConfigKeys.ThreadPool.setClientCached(properties, true);
    RaftServerConfigKeys.ThreadPool.setServerCached(properties, true);
    RaftServerConfigKeys.ThreadPool.setProxyCached(properties, true);
    GrpcConfigKeys.setUseEpoll(properties, false);
    // Sizes of its own thread groups are not set: to end these, Netty waits for seconds.
  }

  private static void network(RaftProperties properties, RatisOptions options, RatisTuning tuning) {
    if (!options.bindHost().isEmpty()) {
      GrpcConfigKeys.Server.setHost(properties, options.bindHost());
    }
    GrpcConfigKeys.Server.setPort(properties, options.bindPort());
    GrpcConfigKeys.setMessageSizeMax(
        properties, SizeInBytes.valueOf(Math.max(4 << 20, tuning.maxEntryBytes() + (2 << 20))));
  }

  /** Settings that are no text: which calls are allowed, certificates, and the leader's check. */
  public static Parameters parameters(
      RatisOptions options, GrpcServices.Customizer services, LeadershipCheck check) {
    Parameters parameters = new Parameters();
    CheckedTransport.tell(parameters, check);
    GrpcConfigKeys.Server.setServicesCustomizer(parameters, withProtocols(options, services));
    connectingTls(options).ifPresent(tls -> GrpcConfigKeys.TLS.setConf(parameters, tls));
    return parameters;
  }

  /**
   * Ratis gives its port the one protocol with which it connects. The port may need both. So do the
   * node's streams, because the node has decrypted some of them.
   */
  private static GrpcServices.Customizer withProtocols(
      RatisOptions options, GrpcServices.Customizer services) {
    return (builder, types) -> {
      NettyServerBuilder server = services.customize(builder, types);
      options
          .tls()
          .filter(tls -> tls instanceof RatisTls.BesidePlainText || options.streams().isPresent())
          .ifPresent(tls -> server.protocolNegotiator(new TlsOrPlainText(tlsConfig(tls))));
      return options.streams().map(streams -> streams.serving(server)).orElse(server);
    };
  }

  /** The TLS of the connections that this node opens; empty for plain text. */
  public static Optional<GrpcTlsConfig> connectingTls(RatisOptions options) {
    return options.tls().filter(RatisTls::connectsWithTls).map(RatisSettings::tlsConfig);
  }

  private static GrpcTlsConfig tlsConfig(RatisTls tls) {
    GrpcTlsConfig.Builder builder =
        GrpcTlsConfig.newBuilder().setMutualTls(true).setSslProvider(SslProvider.JDK);
    return switch (tls) {
      case RatisTls.Managers managers ->
          builder.setKeyManager(managers.keys()).setTrustManager(managers.trusted()).build();
      case RatisTls.BesidePlainText both -> tlsConfig(both.keys());
    };
  }

  private static TimeDuration ms(long ms) {
    return TimeDuration.valueOf(ms, TimeUnit.MILLISECONDS);
  }
}
