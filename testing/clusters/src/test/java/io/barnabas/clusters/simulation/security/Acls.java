package io.barnabas.clusters.simulation.security;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.History;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;

/**
 * ACLs are enforced, and a guest writes to the main topic while the operator grants and revokes
 * that. Every node decides as the metadata says that it has, also just after a restart. The guest
 * may never write to the other topics. All other clients are super users.
 */
public final class Acls implements SimulatedFeature {
  private static final String GUEST = "guest";
  private static final AclBinding WRITES =
      new AclBinding(
          new ResourcePattern(ResourceType.TOPIC, SharedTopic.MAIN, PatternType.LITERAL),
          new AccessControlEntry(
              "User:" + GUEST, "*", AclOperation.WRITE, AclPermissionType.ALLOW));

  private final Simulation run;

  /** The versions of the metadata from which on the guest may write, or may not. */
  private final NavigableMap<Long, Boolean> granted = new TreeMap<>(Map.of(Long.MIN_VALUE, false));

  private final Set<String> decided = new HashSet<>();
  private long acceptedNanos;
  private int sent;

  public Acls(Simulation run) {
    this.run = run;
    Nodes nodes = run.nodes();
    nodes.addUserListener();
    nodes.set("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    nodes.set("super.users", "User:ANONYMOUS");
    nodes.set("sasl.enabled.mechanisms", "PLAIN");
    nodes.set(
        "listener.name.sasl_plaintext.plain.sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required user_guest=\"secret\";");
    nodes.onEntry((_, after, _) -> granted.put(after.version(), isGranted(after)));
  }

  private static boolean isGranted(ClusterImage image) {
    return image.security().acls().containsValue(WRITES);
  }

  @Override
  public void start() {
    grant(run.operator());
    run.startClient(GUEST, this::write);
  }

  @Override
  public List<Action> actions() {
    return List.of(
        Action.ofOperator(
            "revoke or grant an ACL",
            70,
            operator -> isGranted(run.nodes().newest()) ? revoke(operator) : grant(operator)));
  }

  private static boolean grant(Operator operator) {
    var request =
        new CreateAclsRequestData().setCreations(List.of(CreateAclsRequest.aclCreation(WRITES)));
    return operator
        .ask(request, CreateAclsResponseData.class)
        .filter(response -> response.results().getFirst().errorCode() == 0)
        .isPresent();
  }

  private static boolean revoke(Operator operator) {
    var request =
        new DeleteAclsRequestData()
            .setFilters(List.of(DeleteAclsRequest.deleteAclsFilter(WRITES.toFilter())));
    return operator
        .ask(request, DeleteAclsResponseData.class)
        .filter(response -> response.filterResults().getFirst().errorCode() == 0)
        .isPresent();
  }

  private void write() {
    while (!run.isOver()) {
      String topic = run.below(2) == 0 ? SharedTopic.MAIN : run.anyOf(run.shared()).name();
      run.leader(topic, 0).ifPresent(node -> writeOnce(node, topic));
      run.sleep(50 + run.below(300));
    }
  }

  private void writeOnce(int node, String topic) {
    String name = GUEST + "-" + sent++;
    run.history().announce(name);
    run.history().add(new History.Unique(name));
    long beginNanos = run.now();
    // A restart does not take a node back: it serves clients only with the newest metadata.
    long from = run.nodes().image(node).map(ClusterImage::version).orElse(Long.MIN_VALUE);
    Optional<Errors> error =
        ask(node, request(topic, name))
            .map(response -> response.responses().iterator().next().partitionResponses().getFirst())
            .map(result -> Errors.forCode(result.errorCode()))
            .filter(it -> it == Errors.NONE || it == Errors.TOPIC_AUTHORIZATION_FAILED);
    if (error.isPresent()) {
      boolean isAccepted = error.get() == Errors.NONE;
      Collection<Boolean> possible =
          topic.equals(SharedTopic.MAIN)
              ? granted.tailMap(granted.floorKey(from), true).values()
              : List.of(false);
      if (!possible.contains(isAccepted)) {
        throw new AssertionError(
            "wrong access: %s for %s at node %s".formatted(error, topic, node));
      }
      decided.add(topic);
      acceptedNanos = isAccepted ? beginNanos : acceptedNanos;
    }
  }

  private ProduceRequestData request(String topic, String name) {
    var record =
        new SimpleRecord(run.world().clock().wallTimeMillis(), Utils.utf8(name), Utils.utf8(name));
    var data = new TopicProduceData().setName(topic);
    data.partitionData()
        .add(
            new PartitionProduceData()
                .setRecords(MemoryRecords.withRecords(Compression.NONE, record)));
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(Client.TIMEOUT_MS);
    request.topicData().add(data);
    return request;
  }

  /** Over a new connection. */
  private Optional<ProduceResponseData> ask(int node, ProduceRequestData request) {
    var address = InetSocketAddress.createUnresolved(Nodes.machine(node), Nodes.USER_PORT);
    var handshake = new SaslHandshakeRequestData().setMechanism("PLAIN");
    var password = new SaslAuthenticateRequestData().setAuthBytes(Utils.utf8("\0guest\0secret"));
    try (Peers peers =
        new Peers(run.world().machine(GUEST), GUEST, new PeerLimits(1, 1 << 20, 300, 60_000, 1))) {
      BiFunction<ApiMessage, Integer, Optional<ApiMessage>> call =
          (message, version) ->
              Client.await(
                  peers.send(
                      address,
                      ApiKeys.forId(message.apiKey()),
                      version.shortValue(),
                      message,
                      Client.TIMEOUT_MS));
      return call.apply(handshake, 1)
          .flatMap(_ -> call.apply(password, 2))
          .flatMap(_ -> call.apply(request, 12))
          .map(ProduceResponseData.class::cast);
    }
  }

  @Override
  public Set<String> topicsAtWork() {
    return decided;
  }

  @Override
  public void awaitProgress() {
    run.await(
        "a guest with an ACL writes",
        () ->
            (isGranted(run.nodes().newest()) || grant(run.operator()))
                && acceptedNanos > run.peaceNanos());
  }
}
