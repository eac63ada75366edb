package io.barnabas.takeover.plan;

import io.barnabas.settings.ClusterSettings;
import io.barnabas.settings.ClusterSettings.Voter;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.ListenerSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.takeover.findings.Findings;
import io.barnabas.world.Network;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * Finds settings with which the nodes would not form one cluster, or would form one with fewer
 * voters or less security than Kafka had. It requires settings that Barnabas could parse.
 */
public final class QuorumCheck {
  private static final String PLAINTEXT = "PLAINTEXT";
  private static final String CLIENT_AUTH = "ssl.client.auth";
  private static final String PROTOCOLS = "listener.security.protocol.map";

  private final Network network;
  private final NodeFile file;
  private final Plan plan;
  private final Findings findings;
  private final NodeSettings settings;
  private final ClusterSettings cluster;
  private final ListenerSettings listeners;

  public QuorumCheck(Network network, NodeFile file, Plan plan, Findings findings) {
    this.network = network;
    this.file = file;
    this.plan = plan;
    this.findings = findings;
    settings = file.settings();
    cluster = settings.cluster();
    listeners = settings.part(ListenerSettings.class);
  }

  public void run() {
    if (!plan.kafkaVoters().isEmpty() && !cluster.voters().isEmpty()) {
      compareVoters();
    } else if (!plan.kafkaVoters().isEmpty() && cluster.isController()) {
      compareBootstrapServers();
    }
    if (!cluster.hasQuorum()) {
      checkNoOtherBrokers();
      return;
    }
    checkClusterId();
    checkDistinctVoters();
    checkInterBrokerListener();
    if (plan.position().isOfZooKeeper()) {
      checkControllerPort();
      checkControllerSecurity();
    }
  }

  private void checkNoOtherBrokers() {
    Set<Integer> brokers = new TreeSet<>(plan.image().brokers().keySet());
    if (brokers.stream().anyMatch(id -> id != settings.nodeId())) {
      findings.obstacle(
          ("The cluster has the brokers %s, and the settings are those of a standalone node. Add"
                  + " the same controller.quorum.voters=ID@HOST:PORT,... on all nodes.")
              .formatted(brokers));
    }
  }

  private void checkClusterId() {
    try {
      Uuid _ = Uuid.fromString(plan.image().clusterId());
    } catch (IllegalArgumentException _) {
      findings.obstacle(
          ("The cluster ID %s is not one that kafka-storage.sh generates, which a quorum of"
                  + " Barnabas needs. A single node can do without controller.quorum.voters.")
              .formatted(plan.image().clusterId()));
    }
  }

  /**
   * Compares controller.quorum.voters with Kafka's actual voters. Kafka ignores that setting once
   * its quorum is dynamic, so it may be outdated.
   */
  private void compareVoters() {
    Set<Integer> kafkas = ids(plan.kafkaVoters());
    Set<Integer> unknown = ids(cluster.voters());
    unknown.removeAll(kafkas);
    unknown.removeAll(plan.image().brokers().keySet());
    if (!unknown.isEmpty()) {
      findings.obstacle(
          "The voters %s in controller.quorum.voters are not in Kafka's quorum. %s"
              .formatted(unknown, votersAdvice()));
    } else if (!cluster.voters().equals(plan.kafkaVoters())) {
      findings.note(
          "Kafka's voters are %s. Barnabas begins with %s, as controller.quorum.voters says."
              .formatted(text(plan.kafkaVoters()), text(cluster.voters())));
    }
  }

  /**
   * Checks that controller.quorum.bootstrap.servers lists all of Kafka's voters. Kafka needs only
   * one bootstrap server that responds, but a Barnabas controller waits for all of them and makes
   * them and itself the voters.
   */
  private void compareBootstrapServers() {
    List<Voter> unlisted = new ArrayList<>(plan.kafkaVoters());
    List<String> unmatched = new ArrayList<>();
    for (ListenerAddress server : cluster.bootstrapServers()) {
      List<Voter> there = plan.kafkaVoters().stream().filter(each -> isAt(server, each)).toList();
      if (there.size() == 1) {
        unlisted.removeAll(there);
      } else {
        unmatched.add(server.host() + ":" + server.port());
      }
    }
    List<Voter> others =
        unlisted.stream().filter(voter -> voter.nodeId() != settings.nodeId()).toList();
    // The name of a container has an address only while it runs, and this node may have another
    // name than Kafka had. Then only the number of the servers can be compared.
    boolean mayBeOtherNames =
        (unmatched.size() == others.size() || unmatched.size() == unlisted.size())
            && others.stream().noneMatch(this::hasAddress);
    if (!unmatched.isEmpty() && mayBeOtherNames) {
      findings.note(
          ("The bootstrap servers %s cannot be compared with %s by their addresses now. Make sure"
                  + " that each names a different one of these voters.")
              .formatted(unmatched, text(unlisted)));
    } else if (!unmatched.isEmpty()) {
      findings.obstacle(
          "The bootstrap server %s is not the address of exactly one of Kafka's voters. %s"
              .formatted(unmatched.getFirst(), votersAdvice()));
    } else if (!others.isEmpty()) {
      Set<Integer> reached = ids(plan.kafkaVoters());
      reached.removeAll(ids(others));
      findings.obstacle(
          "Kafka has the voters %s, and controller.quorum.bootstrap.servers leads only to %s. %s"
              .formatted(ids(plan.kafkaVoters()), reached, votersAdvice()));
    }
  }

  private boolean hasAddress(Voter voter) {
    try {
      return !network.addresses(voter.host()).isEmpty();
    } catch (UnknownHostException _) {
      return false;
    }
  }

  private boolean isAt(ListenerAddress server, Voter voter) {
    try {
      return server.port() == voter.port()
          && (server.host().equalsIgnoreCase(voter.host())
              || network.addresses(voter.host()).containsAll(network.addresses(server.host())));
    } catch (UnknownHostException _) {
      return false;
    }
  }

  private String votersAdvice() {
    return "Set controller.quorum.voters=%s on all nodes, without voters that are gone for good."
        .formatted(text(plan.kafkaVoters()));
  }

  private void checkDistinctVoters() {
    long addresses =
        cluster.voters().stream().map(each -> each.host() + ":" + each.port()).distinct().count();
    if (addresses < cluster.voters().size()) {
      findings.obstacle("Two voters in controller.quorum.voters have the same address.");
    }
  }

  /**
   * Records an obstacle if Barnabas would choose another inter-broker listener than Kafka's
   * default, PLAINTEXT. The first listener may be meant for outside clients, or differ between the
   * brokers.
   */
  private void checkInterBrokerListener() {
    if (plan.image().brokers().size() > 1
        && settings.values().text(ClusterSettings.INTER_BROKER_LISTENER).isEmpty()
        && !cluster.interBrokerListener().equals(PLAINTEXT)
        && settings.listeners().stream().anyMatch(each -> each.name().equals(PLAINTEXT))) {
      findings.obstacle(
          ("Kafka's brokers reach each other at the listener PLAINTEXT, and Barnabas's would use"
                  + " %s. Add inter.broker.listener.name=PLAINTEXT.")
              .formatted(cluster.interBrokerListener()));
    }
  }

  /**
   * Records an obstacle if the quorum's listener has another port than controller.quorum.voters
   * gives this node. A ZooKeeper-based broker may already use a listener of that name for its
   * control plane.
   */
  private void checkControllerPort() {
    Optional<ListenerAddress> named = cluster.quorumAddress();
    if (named.isPresent()
        && listeners.quorum().isPresent()
        && Stream.of(listeners.quorum(), listeners.quorumAdvertised())
            .flatMap(Optional::stream)
            .noneMatch(own -> own.port() == named.get().port())) {
      findings.obstacle(
          ("The quorum would listen at %s, but controller.quorum.voters has the port %s for this"
                  + " node. Use one port in both, or remove that listener from listeners and"
                  + " advertised.listeners.")
              .formatted(listeners.quorum().get(), named.get().port()));
    }
  }

  /**
   * Reports an unauthenticated quorum listener on a node whose other listeners all authenticate. In
   * a cluster that used ZooKeeper the port is new, so no firewall rule or setting protects it yet.
   */
  private void checkControllerSecurity() {
    boolean isClosed =
        !settings.listeners().isEmpty()
            && settings.listeners().stream()
                .map(ListenerAddress::name)
                .allMatch(this::authenticates);
    if (!isClosed
        || cluster.quorumListener().isEmpty()
        || !listeners.quorumProtocol().equals(PLAINTEXT)) {
      return;
    }
    String risk =
        ("All listeners authenticate their clients, but the new listener %s does not. Any program"
                + " that connects to it can change the cluster's metadata, including ACLs.")
            .formatted(cluster.quorumListener().get());
    if (file.text(PROTOCOLS).isPresent()) {
      findings.note(risk + " Let only the nodes reach its port.");
    } else {
      findings.obstacle(
          ("%s Give it TLS or SASL, as docs/operating/security.md describes. If only the nodes can"
                  + " reach its port, set %s with %s:PLAINTEXT and your other listeners.")
              .formatted(risk, PROTOCOLS, listeners.quorumName()));
    }
  }

  private boolean authenticates(String listener) {
    Optional<String> clientAuth =
        file.text("listener.name.%s.%s".formatted(listener.toLowerCase(Locale.ROOT), CLIENT_AUTH))
            .or(() -> file.text(CLIENT_AUTH));
    return listeners.hasSasl(listener)
        || (listeners.hasTls(listener)
            && clientAuth.filter("required"::equalsIgnoreCase).isPresent());
  }

  private static Set<Integer> ids(List<Voter> voters) {
    return voters.stream().map(Voter::nodeId).collect(Collectors.toCollection(TreeSet::new));
  }

  /** The voters in the form of controller.quorum.voters. */
  private static String text(List<Voter> voters) {
    return voters.stream()
        .map(voter ->
            (voter.host().contains(":") ? "%s@[%s]:%s" : "%s@%s:%s")
                .formatted(voter.nodeId(), voter.host(), voter.port()))
        .collect(Collectors.joining(","));
  }
}
