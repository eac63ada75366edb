package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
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

/** {@code barnabas topics replicas}. */
@Command(
    name = "replicas",
    description = "Change the number of a topic's replicas, and wait until they are copied.")
final class TopicsReplicas extends ClusterCommand.WithAdmin {
  private static final int AT_ONCE = 10;

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
  private String name = "";

  @Parameters(
      index = "1",
      paramLabel = "COUNT",
      description = "The replicas of each partition afterwards.")
  private int count;

  @Option(
      names = "--throttle",
      paramLabel = "RATE",
      description = "The most that each node copies in a second, such as 20MiB. Default: no limit.")
  private @Nullable String throttle;

  @Override
  void run(Admin admin, Output out) {
    if (count < 1) {
      throw new InvalidArgumentException("COUNT must be 1 or more.");
    }
    BalanceInput input = BalanceInput.read(admin);
    if (input.partitions().stream().noneMatch(each -> each.id().topic().equals(name))) {
      throw new AdminException("There is no topic %s.".formatted(name));
    }
    List<Move> moves = new ReplicaPlan(input.brokers(), input.partitions()).withCount(name, count);
    BalanceExecution.of(admin, throttle, out).move(moves, input.moving(), AT_ONCE);
    if (out.isJson()) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("topic", name);
      json.put("replicas", count);
      json.put("changedPartitions", moves.size());
      out.json(json);
    } else {
      out.line("%s has %s now.".formatted(name, Amounts.count(count, "replica")));
    }
  }
}
