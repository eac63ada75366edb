package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.cli.text.Output;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code barnabas cluster elect-unclean}. */
@Command(
    name = "elect-unclean",
    description = {
      "Let a replica that is not in sync lead a partition without a leader.",
      "Acknowledged records that this replica lacks are lost."
    })
final class ClusterElectUnclean extends ClusterCommand.WithAdmin {
  @Parameters(
      arity = "1..*",
      paramLabel = "TOPIC[:PARTITIONS]",
      description = "The partitions, such as words:0,3. Those with a leader stay as they are.")
  private List<String> choices = new ArrayList<>();

  @Override
  void run(Admin admin, Output out) {
    Map<TopicPartition, Optional<Throwable>> results = new TreeMap<>(PartitionChoice.ORDER);
    results.putAll(
        Cluster.await(
            admin
                .electLeaders(ElectionType.UNCLEAN, PartitionChoice.read(admin, choices))
                .partitions()));
    List<String> failures = new ArrayList<>();
    results.forEach(
        (id, failure) -> {
          if (failure.isEmpty() || failure.get() instanceof ElectionNotNeededException) {
            print(out, id, failure.isEmpty());
          } else {
            failures.add(id + ": " + ErrorMessages.of(failure.get()));
          }
        });
    if (!failures.isEmpty()) {
      throw new AdminException(String.join("\n", failures));
    }
  }

  private static void print(Output out, TopicPartition id, boolean isElected) {
    if (out.isJson()) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("topic", id.topic());
      json.put("partition", id.partition());
      json.put("elected", isElected);
      out.json(json);
    } else {
      out.line(
          id
              + (isElected
                  ? " has a leader now. Records that this replica lacked are lost."
                  : " has a leader already."));
    }
  }
}
