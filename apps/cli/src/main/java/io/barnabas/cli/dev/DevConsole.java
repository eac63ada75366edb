package io.barnabas.cli.dev;

import io.barnabas.api.login.Login;
import io.barnabas.api.login.SaslLogins;
import io.barnabas.cli.config.StartSettings;
import io.barnabas.console.ConsolePages;
import io.barnabas.console.access.AccessPolicy;
import io.barnabas.console.access.Cluster;
import io.barnabas.console.access.Peer;
import io.barnabas.console.access.Route;
import io.barnabas.console.endpoint.ApiException;
import io.barnabas.console.endpoint.ApiException.Code;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.console.endpoint.Endpoint.NoInput;
import io.barnabas.console.web.WebConsole;
import io.barnabas.net.http.HttpServer;
import io.barnabas.net.http.Reply;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Listener;
import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.utils.Utils;

/**
 * The web console of the {@code dev} process itself, which outlives any node. Only it has the
 * endpoints that kill and pause nodes, so no setting can give them to a node. Thread-safe.
 */
final class DevConsole implements Cluster {
  private final DevCluster cluster;
  private final boolean isOpen;

  /**
   * The request of the endpoints that kill, pause, resume or restart a node: the ID of that node.
   */
  record NodeId(int id) {}

  /**
   * One node's process.
   *
   * @param console the address of the node's own console
   */
  record DevNodeView(int id, DevNode.State state, String address, Optional<String> console) {}

  record DevNodes(List<DevNodeView> nodes) {}

  @FunctionalInterface
  private interface Fault {
    void apply(int id) throws IOException;
  }

  private DevConsole(DevCluster cluster) {
    this.cluster = cluster;
    isOpen = cluster.nodes().stream().map(DevNode::member).allMatch(DevConsole::isPlaintext);
  }

  /**
   * Serves the web console on a loopback address until the process ends.
   *
   * @param port the preferred port; a free one is chosen if it is in use
   * @return the console's URL
   */
  static String start(DevCluster cluster, int port) throws IOException {
    World world = RealWorld.create();
    ConsolePages pages =
        new ConsolePages(
            () -> {
              DevConsole console = new DevConsole(cluster);
              return new WebConsole(world, console, AccessPolicy.LOOPBACK, console.endpoints());
            },
            (request, reply) ->
                reply.sendText(
                    request.head().path().equals("/") ? Reply.OK : Reply.NOT_FOUND,
                    "This is the console of barnabas dev. Open it in a browser.\n"));
    InetSocketAddress bound = new HttpServer(world, listen(world, port), pages).address();
    return "http://%s/"
        .formatted(Utils.formatAddress(bound.getAddress().getHostAddress(), bound.getPort()));
  }

  private static Listener listen(World world, int port) throws IOException {
    try {
      return world.network().listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    } catch (BindException e) {
      return world.network().listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }
  }

  /**
   * Returns whether all listeners in the node's settings file use PLAINTEXT. The user may have
   * edited the file to add TLS or SASL.
   */
  private static boolean isPlaintext(DevMember member) {
    NodeSettings settings = StartSettings.of(Optional.of(member.settings()), Map.of()).read();
    return settings.listeners().stream()
        .allMatch(each -> settings.securityProtocol(each.name()).equals("PLAINTEXT"));
  }

  private List<Endpoint<?, ?>> endpoints() {
    return List.of(
        Endpoint.local(
            "/dev/nodes",
            "Lists the processes of the nodes.",
            NoInput.class,
            DevNodes.class,
            (_, _) -> nodes()),
        fault("kill", "Kills a node with SIGKILL.", id -> cluster.node(id).kill()),
        fault("pause", "Freezes a node with SIGSTOP.", id -> cluster.node(id).pause()),
        fault("resume", "Lets a paused node go on.", id -> cluster.node(id).resume()),
        fault("restart", "Stops a node if it runs, and starts it again.", cluster::restart));
  }

  private Endpoint<?, ?> fault(String name, String summary, Fault fault) {
    return Endpoint.post(
        "/dev/nodes/{id}/" + name,
        summary,
        NodeId.class,
        DevNodes.class,
        (_, node) -> {
          if (cluster.nodes().stream().noneMatch(each -> each.member().id() == node.id())) {
            throw new ApiException(Code.NOT_FOUND, "There is no node %s.".formatted(node.id()));
          }
          fault.apply(node.id());
          return nodes();
        });
  }

  private DevNodes nodes() {
    return new DevNodes(
        cluster.nodes().stream()
            .map(node -> {
              DevMember member = node.member();
              return new DevNodeView(member.id(), node.state(), member.address(), member.console());
            })
            .toList());
  }

  @Override
  public OptionalInt nodeId() {
    return OptionalInt.empty();
  }

  @Override
  public Optional<String> id() {
    return cluster.nodes().stream().flatMap(node -> node.clusterId().stream()).findFirst();
  }

  @Override
  public Optional<SaslLogins> authenticator() {
    if (!isOpen) {
      throw new ApiException(
          Code.FORBIDDEN,
          "A node of this cluster has TLS or SASL. Open that node's own console, at its"
              + " http.listener.");
    }
    return Optional.empty();
  }

  @Override
  public Route route(Optional<Login> login, Peer peer) {
    List<InetSocketAddress> running =
        cluster.nodes().stream()
            .filter(node -> node.state() == DevNode.State.RUNNING)
            .map(node -> node.member().address())
            .map(each ->
                InetSocketAddress.createUnresolved(Utils.getHost(each), Utils.getPort(each)))
            .toList();
    if (running.isEmpty()) {
      throw new ApiException(Code.UNAVAILABLE, "No node is running.");
    }
    return Route.plaintext(running.getFirst(), running, peer);
  }
}
