package io.barnabas.chaos.scenario.kubernetes;

import io.barnabas.chaos.clients.Traffic;
import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Installs the chart without values, and then with TLS, users and node ports. The second release
 * goes through all {@link Changes} while clients outside Kubernetes use it. For one thread.
 */
public final class KubernetesRun {
  private static final String USER = "alice";
  private static final short REPLICAS = 3;
  private static final Traffic.Plan LOAD = new Traffic.Plan(50, 2_000, false, 1);

  private final Path directory;
  private final String host;
  private final Report report = new Report();

  private interface Change {
    void make() throws Exception;
  }

  private record Step(String name, Change change) {}

  private KubernetesRun(Path directory, String host) {
    this.directory = directory;
    this.host = host;
  }

  /** The arguments are a directory for the report and the keys, and the machine's address. */
  public static void main(String[] arguments) throws IOException {
    KubernetesRun run = new KubernetesRun(Path.of(arguments[0]), arguments[1]);
    Report report = run.report;
    report.tell("# The Helm chart%n");
    try {
      run.withoutValues(new Release("plain"));
      run.secured(new Release("secured"));
    } catch (Exception e) {
      report.abort(e);
    }
    String shown = "No partition refused acks=all, and every acknowledged record is there.";
    Files.writeString(run.directory.resolve("report.md"), report.conclude(shown, run.directory));
    System.exit(report.isGood() ? 0 : 1);
  }

  private void withoutValues(Release release) throws IOException, InterruptedException {
    long beganNanos = System.nanoTime();
    release.install("");
    report.tell("- Without values, the pods were ready after %s s.", secondsSince(beganNanos));
    release.test();
    String anonymous = "env BARNABAS_CLIENT_CONFIG= barnabas topics list --bootstrap ";
    release.exec(anonymous + "barnabas.plain.svc:9092").output();
    release.exec(anonymous + "barnabas-1.plain.svc:9094").refusal();
    release.exec("barnabas topics create kept").output();
    uninstall(release);
    release.run(
        "helm install barnabas %s --timeout 10m --wait".formatted(directory.resolve("released")));
    release.awaitSuccess("barnabas topics describe kept");
    report.tell("- helm test passed, and a second installation found the topic of the first.");
    beganNanos = System.nanoTime();
    release.upgrade("").output();
    release.awaitRollout();
    release.awaitSuccess("barnabas topics describe kept");
    report.tell("- The upgrade from the released chart took %s s.", secondsSince(beganNanos));
    uninstall(release);
  }

  private static void uninstall(Release release) throws IOException, InterruptedException {
    release.run("helm uninstall barnabas");
    Release.await("the pods are gone", () -> release.ofPods(".metadata.name").isEmpty());
  }

  private void secured(Release release) throws Exception {
    Certificates certificates = new Certificates(directory, release, host);
    certificates.createAuthority();
    certificates.issue(1);
    String password = ClientAccess.passwordOf(USER);
    release.run(
        "kubectl create secret generic %s --from-literal password=%s".formatted(USER, password));
    long beganNanos = System.nanoTime();
    release.install("--values testing/kubernetes/secured.yaml --set external.host=" + host);
    report.tell(
        "- With TLS, users and node ports, installing took %s s.", secondsSince(beganNanos));

    String bootstrap = host + ":" + Changes.BOOTSTRAP_PORT;
    Map<String, String> settings =
        new HashMap<>(
            ClientAccess.withLogin(bootstrap, ClientAccess.SCRAM, USER, password).settings());
    settings.putAll(certificates.trusting());
    settings.put("security.protocol", "SASL_SSL");
    ClientAccess access = new ClientAccess(settings);
    access.createTopic(new NewTopic(Traffic.TOPIC, Traffic.PARTITIONS, REPLICAS));
    access.createTopic(new NewTopic(RefusalProbe.TOPIC, RefusalProbe.PARTITIONS, REPLICAS));
    try (Admin admin = access.admin()) {
      underLoad(access, new Changes(release, certificates, admin, report));
    }
    release.test();
  }

  private void underLoad(ClientAccess access, Changes changes) throws Exception {
    try (Traffic traffic = new Traffic(access, LOAD)) {
      RefusalProbe probe = new RefusalProbe(access);
      traffic.awaitSteady();
      traffic.takeWaits();
      report.table(
          "step",
          "seconds",
          "longest ack, ms",
          "longest read, ms",
          "longest wait for a CPU, ms",
          "probes",
          "refused");
      for (Step step : steps(changes)) {
        long beganNanos = System.nanoTime();
        step.change().make();
        changes.awaitCalm();
        traffic.awaitProgress();
        Traffic.Waits waits = traffic.takeWaits();
        RefusalProbe.Counts probes = probe.take();
        report.row(
            step.name(),
            secondsSince(beganNanos),
            waits.ackMs(),
            waits.readMs(),
            waits.threadMs(),
            probes.acknowledged(),
            probes.refused());
        if (probes.refused() > 0 || probes.acknowledged() == 0) {
          report.complain(step.name() + ": the probe has " + probes);
        }
        traffic.checkOffsets(changes.admin()).forEach(report::complain);
      }
      probe.finish();
      traffic.conclude(access, report);
    }
  }

  private static List<Step> steps(Changes changes) {
    return List.of(
        new Step("no change", changes::look),
        new Step("3 to 5 nodes", changes::grow),
        new Step("5 to 3 nodes", changes::shrink),
        new Step("another size of volumes", changes::changeVolumeSize),
        new Step("a deleted volume", changes::deleteVolume),
        new Step("a renewed certificate", changes::renewCertificate),
        new Step("a change of settings", changes::changeSetting),
        new Step("another image", changes::upgradeImage),
        new Step("a drained machine", changes::drainMachine),
        new Step("two pods deleted at once", changes::deleteTwoPods));
  }

  private static long secondsSince(long nanos) {
    return Until.millisSince(nanos) / 1_000;
  }
}
