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

/**
 * Builds the configuration of Apache Ratis from the quorum's options, wherever its defaults do not
 * fit.
 */
public final class RatisSettings {
  /** An upper bound on the bytes that Ratis adds to each log entry. */
  private static final int ENTRY_OVERHEAD_BYTES = 4096;

  private static final long SEGMENT_BYTES = 1 << 20;

  private RatisSettings() {}

  /**
   * Builds Ratis's properties from the quorum's options. Throws if the directory's path contains a
   * comma or a variable reference, because Ratis would interpret those.
   */
  public static RaftProperties of(RatisOptions options) throws IOException {
    String path = options.directory().toAbsolutePath().toString();
    if (path.contains(",") || path.contains("${")) {
      throw new IOException(
          "The path of the quorum's directory, %s, may have no comma and no ${".formatted(path));
    }
    RatisTuning tuning = options.tuning();
    RaftProperties properties = new RaftProperties();
    RaftConfigKeys.Rpc.setType(properties, new CheckedTransport());
    // Ratis starts any group that it finds in its storage directory when it is built. So it gets an
    // unused directory now, and the real one when the group is added.
    setStorage(properties, options.directory().resolve("none"));
    RaftServerConfigKeys.setRemovedGroupsDir(
        properties, options.directory().resolve("removed").toFile());
    configureTimeouts(properties);
    configureLog(properties, tuning);
    configureSnapshots(properties, tuning);
    configureThreads(properties);
    configureNetwork(properties, options, tuning);
    return properties;
  }

  /** Sets the directory in which Ratis stores the Raft groups that are added from now on. */
  public static void setStorage(RaftProperties properties, Path directory) {
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
  }

  /**
   * Sets the election timeouts for the next start of the Raft group. An observer never starts an
   * election, so its timeout is a day. That avoids a deadlock: when an observer becomes a voter,
   * Ratis (3.3.0) waits for the timer's thread while holding the lock that this thread takes
   * whenever it wakes.
   */
  public static void setElectionTimeouts(
      RaftProperties properties, RatisTuning tuning, boolean votes) {
    TimeDuration day = TimeDuration.valueOf(1, TimeUnit.DAYS);
    RaftServerConfigKeys.Rpc.setTimeoutMin(
        properties, votes ? ms(tuning.electionTimeoutMinMs()) : day);
    RaftServerConfigKeys.Rpc.setTimeoutMax(
        properties, votes ? ms(tuning.electionTimeoutMaxMs()) : day);
    // For a group, this setting is how long a leader that lost its majority waits before it runs
    // for election again.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
        properties, ms(tuning.electionTimeoutMaxMs()));
  }

  /**
   * Sets the timeouts for a Raft group's first election to the normal ones times the factor. Ratis
   * rereads these settings for each wait until that election has ended.
   */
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

  private static void configureTimeouts(RaftProperties properties) {
    RaftServerConfigKeys.Rpc.setSlownessTimeout(properties, TimeDuration.valueOf(1, TimeUnit.DAYS));
    // For the server, this setting is the process pause after which a leader resigns. That is
    // disabled, because only the followers can tell whether a new leader is needed.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, TimeDuration.ONE_DAY);
    // A process that was stopped for a minute would otherwise close its server for good.
    RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(9999, TimeUnit.DAYS));
    RaftServerConfigKeys.setStagingTimeout(properties, ms(5_000));
    RaftServerConfigKeys.setStagingCatchupGap(properties, 100);
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    // Leases are unsafe, because LeaderWatch can elect a node while a follower is still in contact
    // with the old leader.
    RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, false);
    RaftServerConfigKeys.Read.setTimeout(properties, ms(10_000));
    RaftServerConfigKeys.RetryCache.setExpiryTime(properties, ms(5_000));
    // A follower that comes back is served after at most a tenth of a second, not five.
    RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, "1ms,10, 100ms,2000000000");
  }

  public static int entryBytes(RatisTuning tuning) {
    return tuning.maxEntryBytes() + ENTRY_OVERHEAD_BYTES;
  }

  private static void configureLog(RaftProperties properties, RatisTuning tuning) {
    int entryBytes = entryBytes(tuning);
    // UnflushedEntries depends on this setting, which is also Ratis's default.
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

  private static void configureSnapshots(RaftProperties properties, RatisTuning tuning) {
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

  private static void configureThreads(RaftProperties properties) {
    RaftServerConfigKeys.ThreadPool.setClientCached(properties, true);
    RaftServerConfigKeys.ThreadPool.setServerCached(properties, true);
    RaftServerConfigKeys.ThreadPool.setProxyCached(properties, true);
    GrpcConfigKeys.setUseEpoll(properties, false);
    // The sizes of Ratis's own thread groups stay unset, because Netty waits for seconds when it
    // shuts such groups down.
  }

  private static void configureNetwork(
      RaftProperties properties, RatisOptions options, RatisTuning tuning) {
    if (!options.bindHost().isEmpty()) {
      GrpcConfigKeys.Server.setHost(properties, options.bindHost());
    }
    GrpcConfigKeys.Server.setPort(properties, options.bindPort());
    GrpcConfigKeys.setMessageSizeMax(
        properties, SizeInBytes.valueOf(Math.max(4 << 20, tuning.maxEntryBytes() + (2 << 20))));
  }

  /**
   * Builds the parts of Ratis's configuration that are objects instead of text: the allowed gRPC
   * services, the certificates, and the leadership check.
   */
  public static Parameters parameters(
      RatisOptions options, GrpcServices.Customizer services, LeadershipCheck check) {
    Parameters parameters = new Parameters();
    CheckedTransport.setLeadershipCheck(parameters, check);
    GrpcConfigKeys.Server.setServicesCustomizer(parameters, withProtocols(options, services));
    outgoingTlsConfig(options).ifPresent(tls -> GrpcConfigKeys.TLS.setConf(parameters, tls));
    return parameters;
  }

  /**
   * Extends the gRPC server's setup so that it accepts both TLS and plain text where necessary;
   * Ratis alone allows only the protocol with which it connects. Both are needed during a migration
   * to TLS, and for the node's own connections, some of which the node has already decrypted.
   */
  private static GrpcServices.Customizer withProtocols(
      RatisOptions options, GrpcServices.Customizer services) {
    return (builder, types) -> {
      NettyServerBuilder server = services.customize(builder, types);
      options
          .tls()
          .filter(tls -> tls instanceof RatisTls.BesidePlainText || options.streams().isPresent())
          .ifPresent(tls -> server.protocolNegotiator(new TlsOrPlainText(tlsConfig(tls))));
      return options.streams().map(streams -> streams.configureServer(server)).orElse(server);
    };
  }

  /**
   * Returns the TLS configuration for the quorum connections that this node opens, or empty if they
   * use plain text.
   */
  public static Optional<GrpcTlsConfig> outgoingTlsConfig(RatisOptions options) {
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
