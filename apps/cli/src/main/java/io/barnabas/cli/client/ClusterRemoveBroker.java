package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import io.barnabas.metadata.balance.BalancePlan.Move;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code barnabas cluster remove-broker}. */
@Command(
    name = "remove-broker",
    description = {
      "Remove a broker for good: copy its replicas to other brokers, take its vote away if it is a"
          + " controller, wait until it is stopped, and unregister it.",
      "The command can be repeated if it was interrupted."
    })
final class ClusterRemoveBroker extends ClusterCommand.WithAdmin {
  private static final int AT_ONCE = 10;
  private static final long PAUSE_MS = 500;

  @Parameters(index = "0", paramLabel = "NODE", description = "The node.id of the broker.")
  private int id;

  @Option(
      names = "--throttle",
      paramLabel = "RATE",
      description = "The most that each node copies in a second, such as 20MiB. Default: no limit.")
  private @Nullable String throttle;

  @Override
  void run(Admin admin, Output out) {
    boolean isRegistered = Brokers.find(admin, id).isPresent();
    BalanceInput input = BalanceInput.read(admin);
    List<Move> moves = new ReplicaPlan(input.brokers(), input.partitions()).without(id);
    // Partitions stay assigned to a broker that was unregistered.
    if (!isRegistered && moves.isEmpty()) {
      throw new AdminException("The cluster has no broker %s.".formatted(id));
    }
    say(out, "%s to be copied to other brokers.".formatted(are(moves.size())));
    BalanceExecution.of(admin, throttle, out).move(moves, input.moving(), AT_ONCE);
    if (Voters.remove(admin, id)) {
      say(out, "Node %s has no vote any more.".formatted(id));
      say(out, Voters.tolerance(Voters.countWithout(admin, id)));
    }
    if (Brokers.runs(admin, id)) {
      say(out, "Stop node %s now. This command waits for that.".formatted(id));
      while (Brokers.runs(admin, id)) {
        Watch.sleep(PAUSE_MS);
      }
    }
    if (isRegistered) {
      Cluster.await(admin.unregisterBroker(id).all());
    }
    if (out.isJson()) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("node", id);
      json.put("movedPartitions", moves.size());
      out.json(json);
    } else {
      out.line("The cluster has forgotten node %s.".formatted(id));
    }
  }

  private static String are(int partitions) {
    return Amounts.count(partitions, "partition") + (partitions == 1 ? " is" : " are");
  }

  private static void say(Output out, String line) {
    if (!out.isJson()) {
      out.line(line);
      out.flush();
    }
  }
}
