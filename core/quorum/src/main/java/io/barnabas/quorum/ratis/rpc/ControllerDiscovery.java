package io.barnabas.quorum.ratis.rpc;

import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.config.RatisOptions.Voter;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.MembershipQuery;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Response;
import io.barnabas.quorum.ratis.transport.PeerNames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Queries controllers for their cluster, role and log end, and thereby learns which node is at each
 * bootstrap server's address. Thread-safe.
 */
public final class ControllerDiscovery {
  private static final long TIMEOUT_MS = 1_000;

  /**
   * The long timeout for a query to a controller. A running node responds within it, however busy
   * its machine is.
   */
  private static final long PATIENCE_MS = 8_000;

  private final RatisOptions options;
  private final MembershipRpc rpc;

  /** The id of the node that responded last at each bootstrap server's address. */
  private final Map<Voter, Integer> identified = new ConcurrentHashMap<>();

  public ControllerDiscovery(RatisOptions options, MembershipRpc rpc) {
    this.options = options;
    this.rpc = rpc;
  }

  /**
   * Returns the controllers in the settings whose node ids are known, sorted by id. This node is
   * included if it is a controller, because its own bootstrap servers need not name it.
   */
  public List<Voter> configuredControllers() {
    Map<Integer, Voter> byId = new TreeMap<>();
    for (Voter voter : options.voters()) {
      int nodeId = identified.getOrDefault(voter, voter.nodeId());
      if (nodeId != Voter.UNKNOWN_ID && nodeId != options.nodeId()) {
        byId.putIfAbsent(nodeId, new Voter(nodeId, voter.host(), voter.port()));
      }
    }
    if (options.roles().isController()) {
      byId.put(options.nodeId(), Voter.of(options.self()));
    }
    return List.copyOf(byId.values());
  }

  /**
   * Returns the controllers in the settings whose node ids are known, as members with a placeholder
   * directory id of zero.
   */
  public List<QuorumMember> configuredControllersAsMembers() {
    return configuredControllers().stream()
        .map(voter -> new QuorumMember(voter.nodeId(), new UUID(0, 0), voter.host(), voter.port()))
        .toList();
  }

  /** The bootstrap servers at which no node has responded yet. */
  public List<Voter> unidentifiedBootstrapServers() {
    return bootstrapServers().filter(server -> !identified.containsKey(server)).toList();
  }

  /**
   * Returns a bootstrap server whose address does not lead to this node alone, if there is one.
   * This node may still have responded there, behind a load balancer or under a name that all
   * controllers share.
   */
  public Optional<Voter> sharedServer() throws IOException {
    for (Voter server : bootstrapServers().toList()) {
      boolean isAdvertised =
          server.host().equalsIgnoreCase(options.host()) && server.port() == options.port();
      if (!isAdvertised && (server.port() != options.bindPort() || !isLocal(server.host()))) {
        return Optional.of(server);
      }
    }
    return Optional.empty();
  }

  private static boolean isLocal(String host) throws IOException {
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (!address.isLoopbackAddress() && NetworkInterface.getByInetAddress(address) == null) {
          return false;
        }
      }
      return true;
    } catch (UnknownHostException e) {
      // The next round resolves it again.
      return false;
    }
  }

  private Stream<Voter> bootstrapServers() {
    return options.voters().stream().filter(Voter::isBootstrapServer);
  }

  /**
   * Sends the query to the given voters and to the bootstrap servers, except this node. Returns the
   * responses that arrive within a second.
   */
  public CompletableFuture<Map<Voter, Response>> queryControllers(
      MembershipQuery query, List<Voter> voters) {
    return queryControllers(query, voters, TIMEOUT_MS);
  }

  /**
   * Sends the query to the given voters and to the bootstrap servers with a long timeout, before a
   * decision that one of them could show to be wrong. This is slow only if a machine is off or
   * unreachable; an address without a running node refuses the connection at once.
   */
  public CompletableFuture<Map<Voter, Response>> queryControllersWithLongTimeout(
      MembershipQuery query, List<Voter> voters) {
    return queryControllers(query, voters, PATIENCE_MS);
  }

  private CompletableFuture<Map<Voter, Response>> queryControllers(
      MembershipQuery query, List<Voter> voters, long timeoutMs) {
    Map<Voter, CompletableFuture<Optional<Response>>> asked = new LinkedHashMap<>();
    Stream.concat(voters.stream().filter(each -> !isBootstrapServer(each)), bootstrapServers())
        .filter(voter -> voter.nodeId() != options.nodeId())
        .forEach(voter ->
            asked.put(
                voter,
                rpc.sendRequest(voter.host(), voter.port(), query, timeoutMs)
                    .handle((response, _) -> Optional.ofNullable(response))));
    return CompletableFuture.allOf(asked.values().toArray(CompletableFuture[]::new))
        .thenApply(_ -> collectResponses(asked));
  }

  private boolean isBootstrapServer(Voter voter) {
    return options.voters().contains(Voter.bootstrapServer(voter.host(), voter.port()));
  }

  private Map<Voter, Response> collectResponses(
      Map<Voter, CompletableFuture<Optional<Response>>> asked) {
    Map<Voter, Response> responses = new TreeMap<>(Comparator.comparingInt(Voter::nodeId));
    asked.forEach((voter, done) ->
        done.join().ifPresent(response -> recordResponse(voter, response, responses)));
    return responses;
  }

  private void recordResponse(Voter asked, Response response, Map<Voter, Response> responses) {
    int nodeId = response.self().nodeId();
    boolean isSelf = nodeId == options.nodeId();
    if (asked.isBootstrapServer()) {
      // Another node with this node's id must not be mistaken for this node, or both could
      // bootstrap.
      if (isSelf && !PeerNames.isSameMember(response.self(), options.self())) {
        return;
      }
      identified.put(asked, nodeId);
    } else if (nodeId != asked.nodeId()) {
      return;
    }
    if (!isSelf) {
      rpc.addresses().recordAddressesFromResponse(response);
      responses.put(new Voter(nodeId, asked.host(), asked.port()), response);
    }
  }
}
