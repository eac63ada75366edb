package io.barnabas.cli.pod;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.cluster.NodeProbe;
import io.barnabas.admin.cluster.StopCheck;
import io.barnabas.admin.pod.CertificateNames;
import io.barnabas.admin.pod.PodStop;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.text.Output;
import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code barnabas pod}. It is hidden, because only the scripts of the Helm chart run it. */
@Command(
    name = "pod",
    hidden = true,
    description = "Make the checks of a Kubernetes pod before its node starts or stops.",
    subcommands = {PodCommand.CheckCertificate.class, PodCommand.AwaitStop.class})
public final class PodCommand extends CommandGroup {
  @Command(
      name = "check-certificate",
      description = {
        "Check whether the PEM certificate on standard input is valid for hosts.",
        "The exit code is 0 if it is, 3 if not, 1 if it cannot be read."
      })
  static final class CheckCertificate implements Callable<Integer> {
    private static final int NOT_COVERED = 3;

    @Parameters(arity = "1..*", paramLabel = "HOST", description = "Host names or IP addresses.")
    private List<String> hosts = new ArrayList<>();

    @Override
    public Integer call() {
      CertificateNames names = read();
      List<String> missing = hosts.stream().filter(host -> !names.covers(host)).toList();
      if (missing.isEmpty()) {
        return 0;
      }
      Output out = new Output(System.out, false);
      out.progress("The certificate does not cover %s.".formatted(String.join(" or ", missing)));
      return NOT_COVERED;
    }

    /**
     * Reads the host names of the first certificate on standard input, which in a chain is the
     * server's own.
     */
    private static CertificateNames read() {
      try {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        return CertificateNames.of((X509Certificate) factory.generateCertificate(System.in));
      } catch (CertificateException e) {
        throw new AdminException("The certificate cannot be read: " + e.getMessage(), e);
      }
    }
  }

  @Command(
      name = "await-stop",
      description = {
        "Wait until the cluster can do without this pod's node, and no other pod is stopping.",
        "Prints SAFE, REMOVED, NOT_SERVING or TIMED_OUT. After SAFE it keeps running, so that"
            + " other pods wait for this one."
      })
  static final class AwaitStop extends ClientCommand {
    @Parameters(paramLabel = "NODE", description = "The node.id of the node.")
    private int id;

    @Option(names = "--wait-seconds", required = true, description = "How long to wait at most.")
    private long waitSeconds;

    @Option(names = "--address", required = true, description = "The pod's IP address.")
    private InetAddress address = InetAddress.getLoopbackAddress();

    @Option(
        names = "--claim-port",
        required = true,
        description = "The port that stopping pods open.")
    private int claimPort;

    @Option(names = "--http-port", required = true, description = "The port of http.listener.")
    private int httpPort;

    @Option(names = "--pods", required = true, description = "The host name of all pods.")
    private String podsHost = "";

    @Option(names = "--service", required = true, description = "The host name of the node.")
    private String serviceHost = "";

    @Option(
        names = "--api-service",
        required = true,
        description = "A host name that resolves whenever the name server works.")
    private String apiHost = "";

    @Override
    protected void run(ClientFactory cluster, Output out) {
      World world = RealWorld.create();
      PodStop.Pod pod =
          new PodStop.Pod(
              id,
              new InetSocketAddress(address, claimPort),
              new InetSocketAddress(InetAddress.getLoopbackAddress(), httpPort),
              podsHost,
              serviceHost,
              apiHost);
      PodStop stop =
          new PodStop(world, pod, world.network()::addresses, () -> readiness(cluster), out::warn);
      PodStop.Decision decision = stop.await(Duration.ofSeconds(waitSeconds));
      out.show(Map.of("decision", decision.name()), decision.name());
      out.flush();
      stop.holdClaim();
    }

    private StopCheck.Readiness readiness(ClientFactory cluster) {
      try (NodeProbe node = cluster.probeReachableNode()) {
        return StopCheck.read(node, id, StopCheck.Harm.AVOIDABLE);
      }
    }
  }
}
