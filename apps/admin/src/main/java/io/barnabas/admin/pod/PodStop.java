package io.barnabas.admin.pod;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.cluster.StopCheck;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Delays the stop of a deleted pod until the cluster can do without its node. A pod first acquires
 * its {@link StopClaim}, which announces that it is stopping, then checks for the claims of other
 * pods, and only then checks the cluster. Of two pods that do this together, at least one finds the
 * other's claim and tries again later. Not thread-safe.
 */
public final class PodStop {

  /** A node that only lacks its authorizer is still a voter and an in-sync replica. */
  private static final String READY_REQUEST =
      "GET /ready?exclude=authorizer HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";

  private static final Duration READY_LIMIT = Duration.ofSeconds(10);

  /**
   * How many readiness checks must fail before the node counts as not serving. A busy node may miss
   * a request, or be fenced for some seconds.
   */
  private static final int READY_ATTEMPTS = 5;

  private static final Duration PAUSE = Duration.ofSeconds(2);

  /**
   * The maximum random delay before a retry, so that two pods that blocked each other do not retry
   * at the same time.
   */
  private static final int MAX_JITTER_MS = 4_000;

  private final World world;
  private final Pod pod;
  private final Resolver resolver;
  private final Supplier<StopCheck.Readiness> cluster;
  private final Consumer<String> log;
  private final StopClaim claim;

  /**
   * A pod and the host names of its release.
   *
   * @param claim the pod's address, with the port that all pods use for their claims
   * @param http the node's HTTP listener
   * @param podsHost resolves to the addresses of all pods
   * @param serviceHost the node's Service, which a scale-down or an uninstallation deletes
   * @param apiHost resolves whenever the name server works
   */
  public record Pod(
      int node,
      InetSocketAddress claim,
      InetSocketAddress http,
      String podsHost,
      String serviceHost,
      String apiHost) {}

  /** Looks up the addresses of a host. */
  public interface Resolver {
    List<InetAddress> addresses(String host) throws UnknownHostException;
  }

  /** Why a pod has ended its wait to stop. The chart's stop.sh reads these names. */
  public enum Decision {
    /** The cluster can do without the node, and the pod has its claim. */
    SAFE,
    /** The node's Service is gone, so it has been drained or the release has been uninstalled. */
    REMOVED,
    NOT_SERVING,
    TIMED_OUT
  }

  /**
   * Prepares a pod's wait until its node may stop.
   *
   * @param cluster checks whether the node may stop now; may throw if the cluster does not respond
   * @param log receives sentences for the pod's log
   */
  public PodStop(
      World world,
      Pod pod,
      Resolver resolver,
      Supplier<StopCheck.Readiness> cluster,
      Consumer<String> log) {
    this.world = world;
    this.pod = pod;
    this.resolver = resolver;
    this.cluster = cluster;
    this.log = log;
    claim = new StopClaim(world, pod.claim());
  }

  /**
   * Blocks until the node should stop, and returns the reason. A check that has begun within the
   * limit is completed.
   */
  public Decision await(Duration limit) {
    Decision decision = decide(limit);
    String outcome =
        switch (decision) {
          case SAFE -> "may be stopped now";
          case REMOVED -> "stops now, because its Service has been deleted";
          case NOT_SERVING -> "stops now, because it serves no clients";
          case TIMED_OUT ->
              "stops although the cluster needs it, because stopWaitSeconds have passed";
        };
    log.accept("Node %s %s.".formatted(pod.node(), outcome));
    return decision;
  }

  /**
   * Blocks until the process ends if the decision was {@link Decision#SAFE}. Other pods must find
   * the claim until the node has left the cluster.
   */
  public void holdClaim() {
    claim.hold();
  }

  private Decision decide(Duration limit) {
    long beganNanos = world.clock().nanoTime();
    while (!isRemoved()) {
      if (!isServing()) {
        return Decision.NOT_SERVING;
      }
      List<String> obstacles = claimAndCheck();
      if (obstacles.isEmpty()) {
        return Decision.SAFE;
      }
      claim.release();
      obstacles.forEach(
          each -> log.accept("Node %s waits to stop. %s".formatted(pod.node(), each)));
      if (world.clock().nanoTime() - beganNanos >= limit.toNanos()) {
        return Decision.TIMED_OUT;
      }
      world.threads().sleep(PAUSE.plusMillis(world.randomness().nextInt(MAX_JITTER_MS)).toNanos());
    }
    return Decision.REMOVED;
  }

  /**
   * Returns whether the node's Kubernetes Service was deleted: its name does not resolve although
   * DNS works. The second lookup rules out that DNS was down during the first. The pause before it
   * exceeds the second for which the image's JVM caches a failed lookup.
   */
  private boolean isRemoved() {
    if (resolves(pod.serviceHost()) || !resolves(pod.apiHost())) {
      return false;
    }
    world.threads().sleep(PAUSE.toNanos());
    return !resolves(pod.serviceHost()) && resolves(pod.apiHost());
  }

  private boolean resolves(String host) {
    try {
      return !resolver.addresses(host).isEmpty();
    } catch (UnknownHostException _) {
      return false;
    }
  }

  private boolean isServing() {
    for (int attempt = 0; attempt < READY_ATTEMPTS; attempt++) {
      if (PortReply.of(world, pod.http(), READY_REQUEST, "HTTP/1.1 200", READY_LIMIT)
          == PortReply.EXPECTED) {
        return true;
      }
      world.threads().sleep(PAUSE.toNanos());
    }
    return false;
  }

  /**
   * Acquires this pod's stop claim, checks the other pods and the cluster, and returns a sentence
   * for each reason not to stop now.
   */
  private List<String> claimAndCheck() {
    try {
      claim.acquire();
      for (InetAddress other : resolver.addresses(pod.podsHost())) {
        if (!other.equals(pod.claim().getAddress()) && claim.isHeldAt(other)) {
          return List.of("The pod at %s is stopping too.".formatted(other.getHostAddress()));
        }
      }
      List<String> reasons = cluster.get().reasons();
      // If the claim was that of another run of the hook, that run may have released it.
      claim.acquire();
      return reasons;
    } catch (UnknownHostException _) {
      return List.of("The other pods are unknown: %s does not resolve.".formatted(pod.podsHost()));
    } catch (IOException e) {
      return List.of("It cannot listen at %s: %s.".formatted(pod.claim(), e.getMessage()));
    } catch (RuntimeException e) {
      return List.of(ErrorMessages.of(e));
    }
  }
}
