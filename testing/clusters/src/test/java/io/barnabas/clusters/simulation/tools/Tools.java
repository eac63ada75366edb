package io.barnabas.clusters.simulation.tools;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.client.Deadline;
import io.barnabas.admin.client.PortProtocol;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.cluster.NodeProbe;
import io.barnabas.admin.world.AdminWorld;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.world.simulated.SimulatedMachine;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.utils.Time;
import org.jspecify.annotations.Nullable;

/** An operator's machine, on which the views and operations of {@code admin} run unchanged. */
public final class Tools {
  public static final String MACHINE = "tools";

  /** The operator interrupts a command that still waits after this time. */
  private static final int PATIENCE_MS = 1_500;

  private final ClusterRun run;
  private final SimulatedMachine machine;
  private @Nullable Admin admin;

  public Tools(ClusterRun run) {
    this(run, MACHINE);
  }

  public Tools(ClusterRun run, String machineName) {
    this.run = run;
    machine = run.world().machine(machineName);
  }

  /** Runs a command while faults go on. Empty if it fails, or is interrupted. */
  public <T> Optional<T> attempt(Function<Reports, T> command) {
    try {
      return Optional.of(run(PATIENCE_MS, command));
    } catch (AdminException | KafkaException e) {
      return Optional.empty();
    }
  }

  /** Runs a command once without interrupting it, and throws its failure. */
  public <T> T once(Function<Reports, T> command) {
    return run(Integer.MAX_VALUE, command);
  }

  /** Repeats a command until it succeeds. */
  public <T> T insist(String what, Function<Reports, T> command) {
    List<T> results = new ArrayList<>();
    List<RuntimeException> failures = new ArrayList<>();
    run.await(
        what,
        () -> {
          try {
            return results.add(run(ClusterRun.RECOVERY_MS, command));
          } catch (AdminException | KafkaException e) {
            failures.add(e);
            run.sleep(100);
            return false;
          }
        },
        () -> failures.getLast().toString());
    return results.getFirst();
  }

  private <T> T run(int limitMs, Function<Reports, T> command) {
    Terminal terminal = new Terminal(run.now() + limitMs * ClusterRun.MILLISECOND_NANOS);
    return ScopedValue.where(AdminWorld.BOUND, terminal)
        .call(() -> {
          try (Reports reports = new Reports(config())) {
            return command.apply(reports);
          }
        });
  }

  /** Kafka's admin client, which all commands share. */
  public Admin admin() {
    if (admin == null) {
      admin =
          SimulatedAdmin.start(machine, run.nodes().ids().stream().map(Tools::address).toList());
    }
    return admin;
  }

  /** Asks one node, as {@code cluster status} does. Only within a command. */
  public NodeProbe probe(int node) {
    long beganNanos = run.now();
    Deadline deadline =
        new Deadline(() -> (run.now() - beganNanos) / ClusterRun.MILLISECOND_NANOS, () -> 0);
    return new NodeProbe(address(node), PortProtocol.BROKER, config(), deadline);
  }

  private static InetSocketAddress address(int node) {
    return InetSocketAddress.createUnresolved(Nodes.machine(node), Nodes.PORT);
  }

  /** The bootstrap servers of a cluster, as a client's setting has them. */
  public static String servers(Nodes nodes) {
    return nodes.ids().stream()
        .map(id -> Nodes.machine(id) + ":" + Nodes.PORT)
        .collect(Collectors.joining(","));
  }

  private Properties config() {
    Properties config = new Properties();
    config.setProperty("bootstrap.servers", servers(run.nodes()));
    config.setProperty("client.id", MACHINE);
    return config;
  }

  /** The world of one command. */
  private final class Terminal extends MachineTime implements AdminWorld {
    private final long endNanos;

    Terminal(long endNanos) {
      super(machine);
      this.endNanos = endNanos;
    }

    @Override
    public void sleep(long ms) {
      if (nanoseconds() > endNanos) {
        throw new AdminException("The operator has interrupted the command.");
      }
      super.sleep(ms);
    }

    @Override
    public Time time() {
      return this;
    }

    @Override
    public void start(String name, Runnable body) {
      machine.threads().startVirtual(name, () -> ScopedValue.where(BOUND, this).run(body));
    }

    @Override
    public Sockets sockets(AdminClientConfig config, MemoryPool responses) {
      return new SimulatedSockets(machine);
    }
  }
}
