package io.barnabas.settings;

import io.barnabas.coordinator.group.consumer.ConsumerLimits;
import io.barnabas.net.sasl.SaslSettings;
import io.barnabas.net.sasl.SaslUser;
import io.barnabas.net.tls.TlsSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;

/**
 * Reads all settings of a node together. Goes on after an invalid one, so that the operator learns
 * of all faults at once. Skips the checks that depend on an invalid setting.
 */
final class SettingsReader {
  private static final String INTER_BROKER = "inter.broker.listener.name";
  private static final String PLAINTEXT = "PLAINTEXT";
  private static final String SESSION_TIMEOUT = "broker.session.timeout.ms";
  private static final int KAFKAS_SESSION_TIMEOUT_MS = 9_000;

  private static final Set<String> FOR_LISTENERS =
      Set.of(
          "listeners",
          "advertised.listeners",
          "listener.security.protocol.map",
          "controller.listener.names");

  private static final Set<String> FOR_CLUSTER =
      Set.of(
          "node.id",
          "process.roles",
          "controller.quorum.voters",
          "controller.quorum.bootstrap.servers",
          INTER_BROKER,
          "broker.heartbeat.interval.ms",
          SESSION_TIMEOUT);

  private final GivenSettings given;
  private final Values values;

  SettingsReader(Map<String, String> settings) {
    given = resolved(settings);
    Values read = new Values(Definitions.all().parse(given.own()));
    // A file for Kafka may set a heartbeat interval that suits only Kafka's default timeout.
    boolean isKafkasTimeout =
        !given.own().containsKey(SESSION_TIMEOUT)
            && 2 * read.number("broker.heartbeat.interval.ms") > read.number(SESSION_TIMEOUT);
    values = isKafkasTimeout ? read.with(SESSION_TIMEOUT, KAFKAS_SESSION_TIMEOUT_MS) : read;
  }

  private static GivenSettings resolved(Map<String, String> settings) {
    try {
      return new GivenSettings(ConfigProviders.resolve(settings));
    } catch (SettingsException e) {
      GivenSettings unresolved = new GivenSettings(settings);
      unresolved.refuse(String.valueOf(e.getMessage()));
      return unresolved;
    }
  }

  /** The checked parts of a node's settings. */
  record Parts(
      GivenSettings given,
      Values values,
      ListenerSettings listeners,
      ClusterSettings cluster,
      Map<String, TlsSettings> tls,
      SaslParts sasl,
      DataPaths paths) {}

  /**
   * The logins by SASL.
   *
   * @param listeners the settings of each listener that has SASL, by its name
   * @param self the user as which this node logs in at other nodes, if it has to
   * @param first the passwords of a new cluster's users, by name
   */
  record SaslParts(
      Map<String, SaslSettings> listeners, Optional<SaslUser> self, Map<String, Password> first) {}

  /** Empty if a node cannot start with these settings; {@link #sorted} says why. */
  Optional<Parts> read() {
    TlsSettingsReader tls = new TlsSettingsReader(given.own());
    Optional<ListenerSettings> listeners =
        step(FOR_LISTENERS, () -> ListenerSettings.read(values, given.own().keySet()));
    listeners.ifPresent(given::passOver);
    Optional<ClusterSettings> cluster =
        listeners.flatMap(read -> step(FOR_CLUSTER, () -> cluster(read, tls)));
    Optional<Map<String, TlsSettings>> protections =
        listeners.flatMap(read -> step(Set.of(), () -> tls(read, tls)));
    Optional<SaslParts> sasl =
        listeners.flatMap(
            read -> cluster.flatMap(other -> step(Set.of(), () -> sasl(read, other))));
    Optional<DataPaths> paths = step(Set.of(), () -> DataPaths.read(values));
    step(Set.of(), this::checkMemory);
    listeners.ifPresent(
        read ->
            cluster.ifPresent(
                other ->
                    sasl.ifPresent(
                        logins -> step(Set.of(), () -> checkNodes(read, other, logins.self())))));
    step(Set.of(), this::checkClassicGroups);
    step(Set.of(), this::checkConsumerGroups);
    if (given.all().stream().anyMatch(setting -> !setting.use().starts())) {
      return Optional.empty();
    }
    return Optional.of(
        new Parts(
            given,
            values,
            listeners.orElseThrow(),
            cluster.orElseThrow(),
            protections.orElseThrow(),
            sasl.orElseThrow(),
            paths.orElseThrow()));
  }

  /**
   * Without inter.broker.listener.name, nodes use the first listener, and Apache Kafka the one
   * named PLAINTEXT. So that one is taken if the file has no credentials for the first.
   */
  private ClusterSettings cluster(ListenerSettings listeners, TlsSettingsReader tls)
      throws SettingsException {
    ClusterSettings cluster = ClusterSettingsReader.read(values, listeners, tls);
    String first = cluster.interBrokerListener();
    boolean isKafkasDefault =
        cluster.hasQuorum()
            && values.text(INTER_BROKER).isEmpty()
            && listeners.hasSasl(first)
            && listeners.listeners().stream().anyMatch(one -> one.name().equals(PLAINTEXT))
            && !hasCredentials(first);
    return isKafkasDefault
        ? ClusterSettingsReader.read(values.with(INTER_BROKER, PLAINTEXT), listeners, tls)
        : cluster;
  }

  private boolean hasCredentials(String listener) {
    try {
      SaslUser _ = new SaslSettingsReader(given.own()).readNodesUser(listener);
      return true;
    } catch (SettingsException e) {
      return false;
    }
  }

  /** The verdict on each setting so far. */
  List<GivenSetting> sorted() {
    return given.all();
  }

  /** Runs a step, unless a setting that it needs is invalid. */
  private <T> Optional<T> step(Set<String> needs, Step<T> step) {
    if (given.isAnyWrong(needs)) {
      return Optional.empty();
    }
    try {
      return Optional.of(step.read());
    } catch (SettingsException | ConfigException e) {
      given.refuse(GivenSettings.ofThisHouse(String.valueOf(e.getMessage())));
      return Optional.empty();
    }
  }

  /** One part of the settings. */
  private interface Step<T> {
    T read() throws SettingsException;
  }

  private Map<String, TlsSettings> tls(ListenerSettings listeners, TlsSettingsReader reader)
      throws SettingsException {
    Map<String, TlsSettings> read = new TreeMap<>();
    for (ListenerAddress listener : listeners.listeners()) {
      if (listeners.isProtected(listener.name())) {
        read.put(
            listener.name(),
            listeners.hasSasl(listener.name())
                ? reader.readBesideSasl(listener.name())
                : reader.read(listener.name()));
      }
    }
    return read;
  }

  private SaslParts sasl(ListenerSettings listeners, ClusterSettings cluster)
      throws SettingsException {
    SaslSettingsReader reader = new SaslSettingsReader(given.own());
    Map<String, SaslSettings> read = new TreeMap<>();
    String ofNodes = cluster.interBrokerListener();
    for (ListenerAddress listener : listeners.listeners()) {
      if (listeners.hasSasl(listener.name())) {
        boolean isInterBroker = cluster.hasQuorum() && listener.name().equals(ofNodes);
        read.put(listener.name(), reader.read(listener.name(), isInterBroker));
      }
    }
    return new SaslParts(
        read,
        cluster.hasQuorum() && listeners.hasSasl(ofNodes)
            ? Optional.of(reader.readNodesUser(ofNodes))
            : Optional.empty(),
        SaslSettingsReader.firstUsers(values));
  }

  /** A node without rights could not even join its cluster, which has no rules at first. */
  private boolean checkNodes(
      ListenerSettings listeners, ClusterSettings cluster, Optional<SaslUser> self)
      throws SettingsException {
    Optional<SaslUser> atControllers = cluster.security().user();
    boolean hasOthers = !listeners.listeners().isEmpty();
    // As in Kafka, a cluster without ACLs may allow everyone. The node warns of that.
    if (hasOthers && !(cluster.isBroker() && values.isOn(AccessDefinitions.OPEN))) {
      checkNodes(listeners, cluster, cluster.interBrokerListener(), self);
    }
    // Without SASL, only Kafka requests need a super user there.
    return (hasOthers && atControllers.isEmpty())
        || checkNodes(listeners, cluster, listeners.quorumName(), atControllers);
  }

  private boolean checkNodes(
      ListenerSettings listeners, ClusterSettings cluster, String listener, Optional<SaslUser> self)
      throws SettingsException {
    // The name in a certificate is known only when its file is read.
    boolean isKnown = self.isPresent() || !listeners.isProtected(listener);
    String user = "User:" + self.map(SaslUser::name).orElse("ANONYMOUS");
    return hold(
        !AccessDefinitions.enforces(values)
            || !cluster.hasQuorum()
            || !isKnown
            || AccessDefinitions.authorizer(values).superUsers().contains(user),
        "The setting super.users must contain %s, the user of the nodes at the listener %s."
            .formatted(user, listener));
  }

  private boolean checkMemory() throws SettingsException {
    return hold(
        Definitions.queuedBytes(values) >= values.integer("socket.request.max.bytes"),
        "The setting queued.max.request.bytes must not be less than socket.request.max.bytes.");
  }

  private boolean checkClassicGroups() throws SettingsException {
    return hold(
        values.integer("group.max.session.timeout.ms")
            >= values.integer("group.min.session.timeout.ms"),
        "The setting group.max.session.timeout.ms must not be less than"
            + " group.min.session.timeout.ms.");
  }

  private boolean checkConsumerGroups() throws SettingsException {
    ConsumerLimits consumers = GroupCoordinatorSettings.read(values).consumers();
    checkRange(
        "session.timeout.ms",
        consumers.minSessionTimeoutMs(),
        consumers.sessionTimeoutMs(),
        consumers.maxSessionTimeoutMs());
    checkRange(
        "heartbeat.interval.ms",
        consumers.minHeartbeatIntervalMs(),
        consumers.heartbeatIntervalMs(),
        consumers.maxHeartbeatIntervalMs());
    hold(
        consumers.heartbeatIntervalMs() < consumers.sessionTimeoutMs(),
        "The setting group.consumer.heartbeat.interval.ms must be less than"
            + " group.consumer.session.timeout.ms.");
    return hold(
        !consumers.assignors().isEmpty(),
        "The setting group.consumer.assignors must name an assignor.");
  }

  private static void checkRange(String name, int least, int value, int most)
      throws SettingsException {
    hold(
        least <= value && value <= most,
        ("The setting group.consumer.%s must not be less than group.consumer.min.%s, nor more"
                + " than group.consumer.max.%s.")
            .formatted(name, name, name));
  }

  private static boolean hold(boolean condition, String sentence) throws SettingsException {
    if (!condition) {
      throw new SettingsException(sentence);
    }
    return true;
  }
}
