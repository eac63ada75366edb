package io.barnabas.chaos.secured;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.check.AuthenticationWatch;
import io.barnabas.chaos.check.Findings;
import io.barnabas.harness.ClusterProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** The users of one run, and the threads that renew certificates and change passwords. */
public final class SecuredRun {
  private final ClusterProcess cluster;
  private final SecuredSetup setup;
  private final Findings findings;
  private final LongSupplier nowMs;
  private final ClientAuthentications.Totals logins = new ClientAuthentications.Totals();
  private final PasswordChanges passwords;
  private final List<Renewals> renewals;
  private final CountDownLatch healed = new CountDownLatch(1);
  private final List<FutureTask<?>> tasks = new ArrayList<>();

  /** Work that goes on beside the faults. */
  private interface Task {
    void run() throws IOException, InterruptedException, TimeoutException;
  }

  /**
   * For a cluster that was started with the setup's settings.
   *
   * @param nowMs the time since the run began
   */
  public SecuredRun(
      ClusterProcess cluster, SecuredSetup setup, Findings findings, LongSupplier nowMs)
      throws IOException {
    this.cluster = cluster;
    this.setup = setup;
    this.findings = findings;
    this.nowMs = nowMs;
    Probe probe = new Probe(setup.authority());
    passwords = new PasswordChanges(cluster, setup, probe, findings);
    renewals =
        cluster.ids().stream()
            .map(id -> new Renewals(cluster, id, setup.authority(), probe, findings))
            .toList();
    WatchedSaslClients.install();
  }

  /** The settings with which one new client authenticates. Any thread. */
  public Map<String, Object> clientSettings(User user) {
    AuthenticationWatch watch = new AuthenticationWatch(user.label(), findings, nowMs);
    return setup.clientSettings(new ClientAuthentications(setup.password(user), watch, logins));
  }

  /**
   * Creates the ordinary users with their ACLs, and begins the renewals and changes.
   *
   * @param admin of a super user; must stay open until {@link #finish}
   * @param topics that the clients use
   */
  public void begin(Admin admin, List<String> topics)
      throws IOException, InterruptedException, ExecutionException {
    admin.createAcls(rules(topics)).all().get();
    try {
      passwords.createUsers(admin);
    } catch (TimeoutException e) {
      throw new IOException("The users could not be created", e);
    }
    new Rehearsal(setup, cluster.bootstrapServers()).run();
    start("passwords", () -> passwords.run(admin, healed));
    renewals.forEach(each -> start("certificates", () -> each.run(healed)));
  }

  private static List<AclBinding> rules(List<String> topics) {
    List<AclBinding> rules = new ArrayList<>();
    for (User user : User.ORDINARY) {
      topics.forEach(topic -> rules.add(rule(user, user.right(), ResourceType.TOPIC, topic)));
    }
    rules.add(rule(User.READER, AclOperation.READ, ResourceType.GROUP, "*"));
    // A transformer's producer commits its group's offsets.
    rules.add(rule(User.WRITER, AclOperation.READ, ResourceType.GROUP, "*"));
    rules.add(rule(User.WRITER, AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, "*"));
    return rules;
  }

  private static AclBinding rule(User user, AclOperation right, ResourceType type, String name) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry(user.principal(), "*", right, AclPermissionType.ALLOW));
  }

  private void start(String name, Task task) {
    FutureTask<?> future =
        new FutureTask<>(() -> {
          task.run();
          return name;
        });
    tasks.add(future);
    Thread.ofPlatform().name(name).daemon().start(future);
  }

  /** Waits for the last renewals and changes. All faults must be healed. */
  public void finish() throws InterruptedException {
    healed.countDown();
    for (FutureTask<?> task : tasks) {
      try {
        task.get();
      } catch (ExecutionException e) {
        findings.add(AnomalyKind.NOT_WELL, "renewals or password changes ended: " + e.getCause());
      }
    }
  }

  /** A run without a re-authentication has not tested it. All clients must be closed. */
  public void checkReauthentications() {
    if (logins.again().sum() == 0) {
      findings.add(AnomalyKind.NOT_WELL, "no client logged in again on an open connection");
    }
  }

  /** The numbers for the report, by name. Complete once all clients are closed. */
  public Map<String, Long> figures() {
    Map<String, Long> figures = new LinkedHashMap<>();
    figures.put("certificates renewed", sum(Renewals::count));
    figures.put("shown by CLIENTS without a restart", sum(each -> each.clients().withoutRestart()));
    figures.put(
        "shown by CONTROLLER without a restart", sum(each -> each.quorum().withoutRestart()));
    figures.put("passwords changed", (long) passwords.count());
    figures.put("time in which a change was under way, ms", passwords.changingMs());
    figures.put("old passwords that a node refused", (long) passwords.oldRefused());
    figures.put("clients' logins on new connections", logins.first().sum());
    figures.put("clients' re-logins on open connections", logins.again().sum());
    return figures;
  }

  private long sum(ToLongFunction<Renewals> figure) {
    return renewals.stream().mapToLong(figure).sum();
  }
}
