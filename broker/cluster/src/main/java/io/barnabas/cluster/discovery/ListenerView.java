package io.barnabas.cluster.discovery;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.apache.kafka.common.protocol.Errors;

/** The cluster as the clients of one listener see it. */
final class ListenerView {
  private static final int NO_LEADER = -1;

  private final ClusterImage image;
  private final Set<Integer> treatedAsFenced = new HashSet<>();
  private final SortedMap<Integer, Broker> reachable = new TreeMap<>();
  private final SortedMap<Integer, Broker> brokers = new TreeMap<>();

  /** Creates the view of the current metadata image for a client's listener. */
  @FunctionalInterface
  interface Source {
    ListenerView of(Call call);
  }

  /**
   * Creates the view of a metadata image for the listener to which the client is connected.
   *
   * @param absent selects, by ID, brokers to show as fenced even if they are not
   */
  ListenerView(ClusterImage image, Call call, IntPredicate absent) {
    Client client = call.client();
    this.image = image;
    for (MetadataRecord.BrokerImage broker : image.brokers().values()) {
      if (absent.test(broker.id())) {
        treatedAsFenced.add(broker.id());
      }
      broker.endpoints().stream()
          .filter(endpoint -> endpoint.listener().equals(client.listenerName()))
          .findFirst()
          .map(endpoint ->
              isOwnClient(call, endpoint) ? endpointAtConnectedAddress(client, endpoint) : endpoint)
          .ifPresent(endpoint ->
              reachable.put(
                  broker.id(),
                  new Broker(
                      endpoint,
                      broker.rack(),
                      broker.fenced() || treatedAsFenced.contains(broker.id()))));
    }
    reachable.forEach((id, broker) -> {
      if (!broker.fenced()) {
        brokers.put(id, broker);
      }
    });
  }

  /**
   * Returns whether the client is the web console or the startup client of the cluster's only
   * broker, connected from the same machine. It is given the address to which it has connected,
   * because in a container it often cannot reach the advertised one. With TLS the startup client
   * needs the advertised name, to verify the certificate.
   */
  private boolean isOwnClient(Call call, MetadataRecord.Endpoint endpoint) {
    Client client = call.client();
    boolean isStartup =
        call.clientId().startsWith(Client.STARTUP_ID_PREFIX)
            && !endpoint.securityProtocol().endsWith("SSL");
    if ((client.browser().isEmpty() && !isStartup) || image.brokers().size() != 1) {
      return false;
    }
    InetAddress remote = client.remoteAddress().getAddress();
    return remote != null
        && (remote.isLoopbackAddress() || remote.equals(client.localAddress().getAddress()));
  }

  private static MetadataRecord.Endpoint endpointAtConnectedAddress(
      Client client, MetadataRecord.Endpoint advertised) {
    InetSocketAddress local = client.localAddress();
    return new MetadataRecord.Endpoint(
        advertised.listener(),
        advertised.securityProtocol(),
        local.getAddress().getHostAddress(),
        local.getPort());
  }

  ClusterImage image() {
    return image;
  }

  /** The unfenced brokers that have the listener, by id. */
  SortedMap<Integer, Broker> brokers() {
    return brokers;
  }

  /** All brokers that have the listener, fenced or not. */
  SortedMap<Integer, Broker> allBrokers() {
    return reachable;
  }

  /**
   * Returns the broker ID to report as the controller, to which clients send admin requests. That
   * is the active controller if clients can reach it. Otherwise it is any reachable broker, because
   * all brokers forward such requests.
   *
   * @param self the ID of the broker that is responding
   */
  int controllerId(int self) {
    int active = image.activeController().id();
    if (brokers.containsKey(active)) {
      return active;
    }
    return brokers.isEmpty() || brokers.containsKey(self) ? self : brokers.firstKey();
  }

  /** A topic's partitions in the order of their numbers. */
  List<PartitionView> partitions(TopicImage topic) {
    List<PartitionView> shown = new ArrayList<>(topic.partitions().size());
    for (Map.Entry<Integer, PartitionImage> entry : new TreeMap<>(topic.partitions()).entrySet()) {
      shown.add(partitionView(entry.getKey(), entry.getValue()));
    }
    return shown;
  }

  private PartitionView partitionView(int index, PartitionImage state) {
    boolean alive =
        image.brokers().containsKey(state.leader()) && !treatedAsFenced.contains(state.leader());
    boolean known = brokers.containsKey(state.leader());
    Errors error =
        known ? Errors.NONE : alive ? Errors.LISTENER_NOT_FOUND : Errors.LEADER_NOT_AVAILABLE;
    List<Integer> offline =
        state.replicas().stream()
            .filter(id -> !brokers.containsKey(id) || state.needsRepair(id))
            .toList();
    return new PartitionView(index, state, known ? state.leader() : NO_LEADER, error, offline);
  }

  record Broker(MetadataRecord.Endpoint endpoint, Optional<String> rack, boolean fenced) {}

  /**
   * A partition as it is reported to the clients of one listener.
   *
   * @param leader the leader's ID, or -1 if there is no leader that the client can reach
   * @param offline the replicas that are corrupt, or whose brokers the client cannot reach
   */
  record PartitionView(
      int index, PartitionImage state, int leader, Errors error, List<Integer> offline) {}
}
