package io.barnabas.chaos.secured;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.check.Findings;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;

/**
 * Changes the ordinary users' passwords in turn, as an operator does: first in the cluster, then
 * where the clients read them. One thread.
 */
final class PasswordChanges {
  private static final long BETWEEN_CHANGES_SECONDS = 10;
  private static final long PAUSE_MS = 100;
  private static final ScramCredentialInfo CREDENTIAL =
      new ScramCredentialInfo(ScramMechanism.fromMechanismName(SecuredSetup.MECHANISM), 4096);

  private final ClusterProcess cluster;
  private final List<Password> passwords;
  private final Probe probe;
  private final Findings findings;
  private int count;
  private int oldRefused;
  private long changingNanos;

  PasswordChanges(ClusterProcess cluster, SecuredSetup setup, Probe probe, Findings findings) {
    this.cluster = cluster;
    this.passwords = User.ORDINARY.stream().map(setup::password).toList();
    this.probe = probe;
    this.findings = findings;
  }

  /** Creates the users. At the end each node has them, and all earlier cluster metadata. */
  void createUsers(Admin admin) throws InterruptedException, TimeoutException {
    for (Password password : passwords) {
      store(admin, password.user(), password.value());
      awaitArrival(password);
    }
  }

  /** Changes passwords until the faults have ended, and each password at least once. */
  void run(Admin admin, CountDownLatch healed) throws InterruptedException, TimeoutException {
    while (!healed.await(BETWEEN_CHANGES_SECONDS, TimeUnit.SECONDS) || count < passwords.size()) {
      change(admin, passwords.get(count % passwords.size()));
    }
  }

  private void change(Admin admin, Password password)
      throws InterruptedException, TimeoutException {
    String old = password.value();
    String next = Password.draw();
    long beganNanos = System.nanoTime();
    password.beginChange();
    store(admin, password.user(), next);
    password.handOut(next);
    awaitArrival(password);
    password.endChange();
    changingNanos += System.nanoTime() - beganNanos;
    count++;
    for (int id : cluster.ids()) {
      FaultRetry.until(
          "node %s judges the passwords of %s".formatted(id, password.user().label()),
          PAUSE_MS,
          () -> {
            tryBoth(id, password, old);
            return true;
          });
    }
  }

  private static void store(Admin admin, User user, String password)
      throws InterruptedException, TimeoutException {
    List<UserScramCredentialAlteration> change =
        List.of(new UserScramCredentialUpsertion(user.label(), CREDENTIAL, password));
    FaultRetry.until(
        "the cluster stores the password of " + user.label(),
        PAUSE_MS,
        () -> {
          admin.alterUserScramCredentials(change).all().get();
          return true;
        });
  }

  /**
   * Waits until no node has an excuse for another password. A node that starts after the change has
   * none: it must catch up before it checks a password.
   */
  private void awaitArrival(Password password) throws InterruptedException, TimeoutException {
    Map<Integer, ProcessHandle> running = new TreeMap<>();
    for (int id : cluster.ids()) {
      RunningNode.of(cluster.node(id)).ifPresent(process -> running.put(id, process));
    }
    for (Map.Entry<Integer, ProcessHandle> each : running.entrySet()) {
      int id = each.getKey();
      BrokerProcess node = cluster.node(id);
      FaultRetry.until(
          "node %s accepts the new password of %s".formatted(id, password.user().label()),
          PAUSE_MS,
          () ->
              !each.getValue().isAlive()
                  || probe.accepts(node.address(), password.user(), password.value()));
    }
  }

  private void tryBoth(int id, Password password, String old) throws IOException {
    User user = password.user();
    String what = "node %s, change %s, user %s: ".formatted(id, count, user.label());
    if (!probe.accepts(cluster.node(id).address(), user, password.value())) {
      findings.add(AnomalyKind.CUT_OFF, what + "the new password was refused");
    }
    if (probe.accepts(cluster.node(id).address(), user, old)) {
      findings.add(AnomalyKind.OLD_PASSWORD, what + "the old password was accepted");
    } else {
      oldRefused++;
    }
  }

  /** How many changes there were. */
  int count() {
    return count;
  }

  /** How often a node refused an old password; each node is asked once for each change. */
  int oldRefused() {
    return oldRefused;
  }

  /** For how long changes were under way, all together. */
  long changingMs() {
    return TimeUnit.NANOSECONDS.toMillis(changingNanos);
  }
}
