package io.barnabas.testkit;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * One node of a {@link TestCluster}, and its faults. A fault is in effect when its method returns,
 * and lasts until {@link #heal} or {@link #restart}. Change a node from one thread at a time.
 */
public final class TestNode {
  private final TestCluster cluster;
  private final Workspace workspace;
  private final FaultHistory history;
  private final Layout.Member member;
  private final List<String> command;
  private volatile NodeProcess nodeProcess;
  private volatile boolean isPaused;
  private volatile boolean isIsolated;
  private volatile boolean hasFaults;

  TestNode(
      TestCluster cluster,
      Workspace workspace,
      FaultHistory history,
      Layout.Member member,
      List<String> command) {
    this.cluster = cluster;
    this.workspace = workspace;
    this.history = history;
    this.member = member;
    this.command = command;
    nodeProcess = NodeProcess.start(workspace, member, command);
  }

  /** The node's id, from 1. */
  public int id() {
    return member.id();
  }

  /** The host and port for clients. They stay the same over restarts. */
  public String address() {
    return member.address();
  }

  /** The file with the node's log output. It is deleted when the cluster closes. */
  public Path logFile() {
    return member.log();
  }

  /** Whether the node's process exists, even if it is paused. */
  public boolean isRunning() {
    return nodeProcess.process().isAlive();
  }

  /** Ends the node with SIGKILL. Its data stays. */
  public void kill() {
    Workspace.awaitEnd(nodeProcess.process().destroyForcibly());
    recordInjectedFault("kill()");
  }

  /** Ends the node with a controlled shutdown, which first hands over its leaderships. */
  public void stop() {
    if (isRunning()) {
      resume();
      recordInjectedFault("stop()");
      nodeProcess.stop(cluster.startTimeout());
    }
  }

  /**
   * Stops the node if it runs, and starts it again. Waits until it has joined the cluster, unless
   * too few nodes run for a quorum.
   */
  public void restart() {
    stop();
    heal();
  }

  /** Freezes the node with SIGSTOP, like a long garbage collection. Its connections stay open. */
  public void pause() {
    signal("STOP");
    isPaused = true;
    recordInjectedFault("pause()");
  }

  /** Lets a paused node go on. */
  public void resume() {
    if (isPaused) {
      signal("CONT");
      history.add(id(), "resume()");
      isPaused = false;
    }
  }

  /** Closes all connections of clients, also new ones. The node keeps its leaderships. */
  public void cutClients() {
    call("cut-clients");
    recordInjectedFault("cutClients()");
  }

  /** Closes all connections with clients and other nodes, also new ones. */
  public void isolate() {
    call("isolate");
    isIsolated = true;
    recordInjectedFault("isolate()");
  }

  /** Delays each write to a client. A large response or a TLS handshake has several. */
  public void delayResponses(Duration delay) {
    if (delay.isNegative()) {
      throw new IllegalArgumentException("The delay must not be negative.");
    }
    call("delay", delay.toNanos());
    recordInjectedFault("delayResponses(%s ms)".formatted(delay.toMillis()));
  }

  /**
   * Responds to the next requests of clients with an error, without carrying them out.
   *
   * @param api its name in Kafka's protocol, such as {@code Produce} or {@code OffsetCommit}
   * @param count how many requests fail
   * @param error its name in Kafka's protocol, such as {@code NOT_ENOUGH_REPLICAS}
   */
  public void failNextRequests(String api, int count, String error) {
    call("fail", api, count, error);
    recordInjectedFault("failNextRequests(%s, %s, %s)".formatted(api, count, error));
  }

  /**
   * Carries out the next requests of clients, and then closes their connections instead of
   * responding. The client cannot know that its request has succeeded.
   *
   * @param api its name in Kafka's protocol, such as {@code Produce} or {@code EndTxn}
   * @param count how many responses are lost
   */
  public void dropNextResponses(String api, int count) {
    call("drop", api, count);
    recordInjectedFault("dropNextResponses(%s, %s)".formatted(api, count));
  }

  /**
   * Waits until all faults injected by {@link #failNextRequests} and {@link #dropNextResponses}
   * have hit a request. Without this check, a test also passes if its requests go to another node.
   */
  public void awaitFaultsHit() {
    call("check-faults");
  }

  private void recordInjectedFault(String fault) {
    hasFaults = true;
    history.add(id(), fault);
  }

  /**
   * Removes the node's faults, and starts it if it is down. Then waits until it has joined the
   * cluster, unless too few nodes run for a quorum.
   */
  public void heal() {
    endFaults();
    cluster.awaitBrokers();
  }

  void endFaults() {
    if (hasFaults) {
      hasFaults = false;
      history.add(id(), "heal()");
    }
    if (isRunning()) {
      resume();
      nodeProcess.call(cluster.startTimeout(), "heal");
    } else {
      nodeProcess = NodeProcess.start(workspace, member, command);
      isPaused = false;
    }
    isIsolated = false;
  }

  boolean isReachable() {
    return isRunning() && !isPaused && !isIsolated;
  }

  Layout.Member member() {
    return member;
  }

  NodeProcess nodeProcess() {
    return nodeProcess;
  }

  String call(Object... words) {
    if (!isRunning() || isPaused) {
      throw new TestClusterException(this + " takes no commands: heal it first.");
    }
    return nodeProcess.call(cluster.timeout(), words);
  }

  /**
   * Sends the named signal to the node with the shell's {@code kill}, because Java itself can send
   * only the signals that end a process.
   */
  private void signal(String name) {
    if (!isRunning()) {
      throw new TestClusterException(this + " has no process: restart it first.");
    }
    List<String> kill =
        List.of("/bin/sh", "-c", "kill -s " + name + " " + nodeProcess.process().pid());
    workspace.run(kill, cluster.startTimeout()).check("signal node " + id());
  }

  @Override
  public String toString() {
    String state = isPaused ? "paused" : isIsolated ? "isolated" : "running";
    return "Node %s (%s, %s)".formatted(id(), address(), isRunning() ? state : "down");
  }
}
