package io.barnabas.chaos.secured;

import io.barnabas.chaos.check.CertificateWatch;
import io.barnabas.chaos.check.Findings;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Gives one node a new certificate as soon as both listeners show the last one. One thread. */
final class Renewals {
  private static final long PAUSE_MS = 2_000;

  private final int id;
  private final BrokerProcess node;
  private final InetSocketAddress quorumAddress;
  private final Authority authority;
  private final Probe probe;
  private final CertificateWatch clients;
  private final CertificateWatch quorum;
  private int count;

  Renewals(ClusterProcess cluster, int id, Authority authority, Probe probe, Findings findings) {
    this.id = id;
    this.node = cluster.node(id);
    this.quorumAddress = new InetSocketAddress(node.address().getAddress(), cluster.quorumPort(id));
    this.authority = authority;
    this.probe = probe;
    this.clients = new CertificateWatch("the listener CLIENTS of node " + id, findings);
    this.quorum = new CertificateWatch("the listener CONTROLLER of node " + id, findings);
  }

  /**
   * Renews until the faults have ended. Restarts could hide that a running node takes up nothing.
   * So it goes on until each listener has shown whether it does.
   */
  void run(CountDownLatch healed) throws IOException, InterruptedException, TimeoutException {
    do {
      renew();
    } while (!healed.await(PAUSE_MS, TimeUnit.MILLISECONDS)
        || !clients.isDecided()
        || !quorum.isDecided());
  }

  private void renew() throws IOException, InterruptedException, TimeoutException {
    long serial = authority.issue(id, node.address().getAddress().getHostAddress());
    count++;
    clients.renewed(serial, System.nanoTime());
    quorum.renewed(serial, System.nanoTime());
    FaultRetry.until(
        "node %s shows its new certificate".formatted(id),
        PAUSE_MS,
        () -> {
          ask(node.address(), clients);
          ask(quorumAddress, quorum);
          return !clients.isWaiting() && !quorum.isWaiting();
        });
  }

  private void ask(InetSocketAddress listener, CertificateWatch watch) throws IOException {
    Optional<ProcessHandle> process = RunningNode.of(node);
    long askedNanos = System.nanoTime();
    long serial = probe.serial(listener);
    if (process.isPresent() && process.get().isAlive()) {
      watch.shown(serial, process.get().pid(), askedNanos);
    }
  }

  /** How many certificates the node got after its first. */
  int count() {
    return count;
  }

  /** What the listener for clients and other nodes showed. */
  CertificateWatch clients() {
    return clients;
  }

  /** What the quorum's listener showed. */
  CertificateWatch quorum() {
    return quorum;
  }
}
