package io.barnabas.settings;

import io.barnabas.log.settings.CleanerOptions;
import io.barnabas.log.settings.HeapLimits;
import io.barnabas.log.settings.JournalOptions;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.config.ClusterDefaults;
import io.barnabas.metadata.security.Authorizer;
import io.barnabas.net.ConnectionRateLimits;
import io.barnabas.net.sasl.SaslSettings;
import io.barnabas.net.sasl.SaslUser;
import io.barnabas.net.tls.TlsSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.types.Password;

/** A node's settings under Kafka's names, checked and complete. Immutable. */
public final class NodeSettings {

  private static final String MIN_INSYNC_REPLICAS = "min.insync.replicas";
  private static final String UNCLEAN = "unclean.leader.election.enable";
  private static final long MINUTE_MS = 60_000;
  private static final long HOUR_MS = 60 * MINUTE_MS;

  /** The given settings, under this node's own names. */
  private final Map<String, String> given;

  private final Map<String, String> kafkaOnly;
  private final List<GivenSetting> sorted;
  private final Values values;
  private final ListenerSettings listeners;
  private final ClusterSettings cluster;
  private final Map<String, TlsSettings> tls;
  private final SettingsReader.SaslParts sasl;
  private final DataPaths paths;

  private NodeSettings(SettingsReader.Parts parts) {
    given = Map.copyOf(parts.given().own());
    kafkaOnly = Map.copyOf(parts.given().kafkaOnly());
    sorted = parts.given().all();
    values = parts.values();
    listeners = parts.listeners();
    cluster = parts.cluster();
    tls = Map.copyOf(parts.tls());
    sasl = parts.sasl();
    paths = parts.paths();
  }

  /**
   * Reads settings; those not given have their defaults.
   *
   * @throws SettingsException listing all unknown names and invalid values
   */
  public static NodeSettings parse(Map<String, String> given) throws SettingsException {
    SettingsReader reader = new SettingsReader(given);
    return new NodeSettings(
        reader
            .read()
            .orElseThrow(
                () ->
                    new SettingsException(
                        reader.sorted().stream().filter(one -> !one.use().starts()).toList())));
  }

  /** The verdict on each given setting, whether or not a node can start with them. */
  public static List<GivenSetting> sort(Map<String, String> given) {
    SettingsReader reader = new SettingsReader(given);
    return reader.read().map(parts -> parts.given().all()).orElseGet(reader::sorted);
  }

  /** The verdict on each given setting, by name. */
  public List<GivenSetting> given() {
    return sorted;
  }

  /** The number of this node, 0 or more. */
  public int nodeId() {
    return values.integer("node.id");
  }

  /** The cluster that the node must belong to, if the setting is given. */
  public Optional<String> clusterId() {
    return values.text("cluster.id");
  }

  /** The rack of this node. */
  public Optional<String> rack() {
    return values.text("broker.rack");
  }

  /** Where to listen for requests, at least one address, each name once. */
  public List<ListenerAddress> listeners() {
    return listeners.listeners();
  }

  /** The addresses for clients, named as in {@link #listeners}. Port 0 means the bound port. */
  public List<ListenerAddress> advertisedListeners() {
    return listeners.advertised();
  }

  /** The address for metrics and health over HTTP; empty if there is to be none. */
  public Optional<ListenerAddress> httpListener() {
    return values.text(ConsoleDefinitions.HTTP_LISTENER).flatMap(ListenerAddress::parse);
  }

  /** Whether {@link #httpListener} was given, so that the node must not start without it. */
  public boolean needsHttpListener() {
    return given.containsKey(ConsoleDefinitions.HTTP_LISTENER);
  }

  /** The most metrics that a client may push at once, 1 byte or more. */
  public int telemetryMaxBytes() {
    return values.integer(ConsoleDefinitions.TELEMETRY_MAX_BYTES);
  }

  /** How the traffic of one of the {@link #listeners} is protected; empty if it is not. */
  public Optional<TlsSettings> tls(String listener) {
    return Optional.ofNullable(tls.get(listener));
  }

  /** The logins of clients at one of the {@link #listeners}; empty if it has no SASL. */
  public Optional<SaslSettings> sasl(String listener) {
    return Optional.ofNullable(sasl.listeners().get(listener));
  }

  /** The user as which this node logs in at other nodes; empty if they expect no SASL login. */
  public Optional<SaslUser> nodesUser() {
    return sasl.self();
  }

  /** The passwords of the SCRAM users that a new cluster begins with, by name. */
  public Map<String, Password> firstUsers() {
    return sasl.first();
  }

  /** The settings of delegation tokens; empty if the node has no secret key for them. */
  public Optional<DelegationTokenSettings> delegationTokens() {
    return SaslDefinitions.hasDelegationKey(values)
        ? Optional.of(DelegationTokenSettings.read(values))
        : Optional.empty();
  }

  /** Whether access rules are enforced. */
  public boolean enforcesAcls() {
    return AccessDefinitions.enforces(values);
  }

  /**
   * The listeners that take requests between nodes. If access rules protect such requests, all
   * listeners take them. Nodes can then move to another listener one after the other.
   */
  public Set<String> listenersForNodes() {
    return enforcesAcls() && !authorizer().allowsWithoutRules()
        ? listeners().stream().map(ListenerAddress::name).collect(Collectors.toSet())
        : Set.of(cluster.interBrokerListener());
  }

  /** Decides by the access rules. */
  public Authorizer authorizer() {
    return AccessDefinitions.authorizer(values);
  }

  /** The topic for the audit's records; empty if there is to be none. */
  public Optional<String> auditTopic() {
    return values.text(AccessDefinitions.AUDIT_TOPIC);
  }

  /** The security protocol of one of the {@link #listeners}, under Kafka's name. */
  public String securityProtocol(String listener) {
    return listeners.protocols().getOrDefault(listener, listener);
  }

  /**
   * Empty if the node has a quorum, or no controller listener.
   *
   * @throws SettingsException if the listener's keys or credentials are incomplete. {@link #parse}
   *     takes that, because the node does not need this listener
   */
  public Optional<LoneControllerListener> loneControllerListener() throws SettingsException {
    if (cluster.hasQuorum() || listeners.quorum().isEmpty()) {
      return Optional.empty();
    }
    ControllerSecurityReader security =
        new ControllerSecurityReader(values, listeners, new TlsSettingsReader(given), true);
    return Optional.of(
        new LoneControllerListener(
            listeners.quorum().get(), security.tls(), security.read().sasl()));
  }

  /** How the node is part of a cluster. */
  public ClusterSettings cluster() {
    return cluster;
  }

  /** How the node's replicas follow their leaders, and are followed. */
  public ReplicationSettings replication() {
    return ReplicationSettings.read(values);
  }

  /** Whether consumers are sent to a follower in their rack, if there is one in sync. */
  public boolean readsByRack() {
    return values
        .text("replica.selector.class")
        .filter(ClusterDefinitions.RACK_AWARE_SELECTOR::equals)
        .isPresent();
  }

  /** How groups are coordinated. */
  public GroupCoordinatorSettings groups() {
    return GroupCoordinatorSettings.read(values);
  }

  /**
   * Replicas of the topic with the groups' offsets at its creation, 1 or more.
   *
   * @param image decides if the setting is not given
   */
  public int replicasOfOffsets(ClusterImage image) {
    return given.containsKey(SettingNames.OFFSETS_REPLICATION_FACTOR)
        ? values.integer(SettingNames.OFFSETS_REPLICATION_FACTOR)
        : ClusterDefaults.replicationFactor(image);
  }

  /** How transactions are coordinated. */
  public TransactionSettings transactions() {
    return TransactionSettings.read(values);
  }

  /**
   * Replicas of the topic with the state of transactions at its creation, 1 or more.
   *
   * @param image decides if the setting is not given
   */
  public int replicasOfTransactionState(ClusterImage image) {
    return given.containsKey(SettingNames.TRANSACTION_REPLICATION_FACTOR)
        ? values.integer(SettingNames.TRANSACTION_REPLICATION_FACTOR)
        : ClusterDefaults.replicationFactor(image);
  }

  /** How many replicas of that topic must be in sync; empty if it uses the cluster's setting. */
  public OptionalInt minInsyncOfTransactionState() {
    return given.containsKey(SettingNames.TRANSACTION_MIN_ISR)
        ? OptionalInt.of(values.integer(SettingNames.TRANSACTION_MIN_ISR))
        : OptionalInt.empty();
  }

  /** The time between two automatic elections of preferred leaders; empty if there are none. */
  public Optional<Duration> preferredLeadersInterval() {
    return values.isOn("auto.leader.rebalance.enable")
        ? Optional.of(Duration.ofSeconds(values.number("leader.imbalance.check.interval.seconds")))
        : Optional.empty();
  }

  /** The delay before the cluster raises {@code barnabas.version}; empty if it never does. */
  public Optional<Duration> upgradeDelay() {
    long delayMs = values.number(ClusterDefinitions.UPGRADE_DELAY);
    return delayMs < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(delayMs));
  }

  /** The data directories, at least one, each once. */
  public List<Path> logDirs() {
    return paths.logDirs();
  }

  /** The directory of the cluster metadata, usually one of {@link #logDirs}. */
  public Path metadataLogDir() {
    return paths.metadataLogDir();
  }

  /** The data directories that take no new partitions, as they were written. */
  String cordonedLogDirs() {
    return String.join(",", values.list(SettingNames.CORDONED));
  }

  /** The largest request accepted, in bytes. */
  public int maxRequestBytes() {
    return values.integer("socket.request.max.bytes");
  }

  /** The memory of all requests together, in bytes; at least {@link #maxRequestBytes}. */
  public long maxQueuedRequestBytes() {
    return Definitions.queuedBytes(values);
  }

  /** How long a connection may be silent, in milliseconds. */
  public long maxIdleMs() {
    return values.number("connections.max.idle.ms");
  }

  /** The limits for new connections, without those that the cluster keeps for single addresses. */
  public ConnectionRateLimits arrivals() {
    return ConnectionDefinitions.limits(values, given, listeners.listeners());
  }

  /** How many connections there may be. */
  public int maxConnections() {
    return values.integer("max.connections");
  }

  /** The most bytes of records in an answer to a fetch. */
  public int fetchMaxBytes() {
    return values.integer("fetch.max.bytes");
  }

  /** How many fetch sessions are kept. */
  public int fetchSessionSlots() {
    return values.integer("max.incremental.fetch.session.cache.slots");
  }

  /** The value of a setting that limits the speed of copying. */
  long bytesPerSecond(String rate) {
    return values.number(rate);
  }

  /** Over how many windows copying is limited, 1 or more. */
  int replicationQuotaWindows() {
    return values.integer("replication.quota.window.num");
  }

  /** The length of one such window in seconds, 1 or more. */
  int replicationQuotaWindowSeconds() {
    return values.integer("replication.quota.window.size.seconds");
  }

  /** Partitions of a topic created without a count, 1 or more. */
  public int partitionsOfNewTopics() {
    return values.integer("num.partitions");
  }

  /**
   * Replicas of a topic created without a count, 1 or more.
   *
   * @param image decides if the setting is not given
   */
  public int replicasOfNewTopics(ClusterImage image) {
    return given.containsKey(SettingNames.REPLICATION_FACTOR)
        ? values.integer(SettingNames.REPLICATION_FACTOR)
        : ClusterDefaults.replicationFactor(image);
  }

  /** How many replicas must be in sync for acks=all, if the setting is given. */
  public Optional<String> minInsyncReplicas() {
    return given.containsKey(MIN_INSYNC_REPLICAS)
        ? Optional.of(Integer.toString(values.integer(MIN_INSYNC_REPLICAS)))
        : Optional.empty();
  }

  /** Whether elections may be unclean, if the setting is given. */
  public Optional<String> uncleanElections() {
    return given.containsKey(UNCLEAN)
        ? Optional.of(Boolean.toString(values.isOn(UNCLEAN)))
        : Optional.empty();
  }

  /** Whether clients can delete topics. */
  public boolean deletesTopics() {
    return values.isOn(AccessDefinitions.DELETION);
  }

  /** Whether a missing topic is created when a client asks for it. */
  public boolean createsTopicsWhenAsked() {
    return values.isOn("auto.create.topics.enable");
  }

  /** The options for each data directory. */
  public LogDirectoryOptions logDirectoryOptions() {
    return new LogDirectoryOptions(
        values.integer("producer.id.expiration.ms"),
        values.number("log.retention.check.interval.ms"),
        values.number("log.flush.offset.checkpoint.interval.ms"),
        values.number("replica.high.watermark.checkpoint.interval.ms"),
        values.integer("log.scrub.bytes.per.second"),
        LogDirectoryOptions.SCRUB_PAUSE_MS,
        new CleanerOptions(
            values.isOn("log.cleaner.enable"),
            // Each directory has a cleaner.
            Math.min(
                    values.number("log.cleaner.dedupe.buffer.size"),
                    Runtime.getRuntime().maxMemory() / 8)
                / logDirs().size(),
            values.decimal("log.cleaner.io.buffer.load.factor"),
            values.decimal("log.cleaner.io.max.bytes.per.second"),
            values.number("log.cleaner.backoff.ms")),
        JournalOptions.ofBytes(values.integer("log.journal.max.bytes")),
        HeapLimits.forEachOf(logDirs().size()));
  }

  /** The values of topics' settings where neither a topic nor the cluster has its own. */
  public Map<String, String> topicDefaults() {
    Map<String, String> defaults = new TreeMap<>();
    TopicSynonyms.SAME_UNIT.forEach(
        (topicName, name) -> defaults.put(topicName, Values.string(values.get(name))));
    defaults.put("segment.ms", Long.toString(millis("log.roll")));
    defaults.put("segment.jitter.ms", Long.toString(millis("log.roll.jitter")));
    if (values.get("log.flush.interval.ms") instanceof Long millis) {
      defaults.put("flush.ms", millis.toString());
    }
    defaults.put("retention.ms", Long.toString(retentionMs()));
    return defaults;
  }

  /** The value of a setting in milliseconds, taken from its form in hours if only that is set. */
  private long millis(String name) {
    return values.get(name + ".ms") instanceof Long millis
        ? millis
        : values.number(name + ".hours") * HOUR_MS;
  }

  private long retentionMs() {
    if (values.get("log.retention.ms") instanceof Long millis) {
      return millis < 0 ? -1 : millis;
    }
    if (values.get("log.retention.minutes") instanceof Integer minutes) {
      return minutes < 0 ? -1 : minutes * MINUTE_MS;
    }
    long hours = values.number("log.retention.hours");
    return hours < 0 ? -1 : hours * HOUR_MS;
  }

  /** A copy of these settings with some values replaced. */
  public NodeSettings with(Map<String, String> others) throws SettingsException {
    Map<String, String> all = new TreeMap<>(given);
    all.putAll(kafkaOnly);
    all.putAll(others);
    // The place-holders are resolved already, and their files may be gone.
    all.remove(ConfigProviders.NAMES);
    return parse(all);
  }

  /** All settings by name. Programs also look for those that only Apache Kafka has. */
  public List<Setting> all() {
    return descriptions().all();
  }

  /** The setting of this name. */
  public Optional<Setting> setting(String name) {
    return descriptions().setting(name);
  }

  private SettingDescriptions descriptions() {
    return new SettingDescriptions(
        given,
        kafkaOnly,
        values,
        Optional.ofNullable(listeners.protocols().get(cluster.interBrokerListener())));
  }

  /** Whether a listener's own setting for TLS has this value, given for it or for all listeners. */
  public boolean hasTlsValue(String name, String value) {
    return ListenerSetting.parse(name)
        .filter(ListenerSetting::isOfTls)
        .filter(one -> listeners.isProtected(one.listener().toUpperCase(Locale.ROOT)))
        .map(one -> ListenerSetting.values(given, one.listener()).get(one.setting()))
        .map(own -> own instanceof Password password ? password.value() : Values.string(own))
        .filter(value.trim()::equals)
        .isPresent();
  }

  /**
   * One setting as it is.
   *
   * @param value empty if it has neither a value nor a default, or if it is a password
   * @param defaultValue empty if it has no default
   * @param isGiven whether the value was given rather than the default
   */
  public record Setting(
      String name,
      Optional<String> value,
      Optional<String> defaultValue,
      boolean isGiven,
      ConfigDef.Type type,
      String documentation) {}
}
