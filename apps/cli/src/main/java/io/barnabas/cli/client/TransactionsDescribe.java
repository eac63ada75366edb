package io.barnabas.cli.client;

import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code barnabas transactions describe}. */
@Command(
    name = "describe",
    description = "Show transactions: their producers, their partitions and the held-up records.")
final class TransactionsDescribe extends ClusterCommand.WithAdmin {
  @Parameters(paramLabel = "TRANSACTION", arity = "1..*", description = "The transactional ids.")
  private List<String> ids = List.of();

  @Override
  void run(Admin admin, Output out) {
    List<Map<String, @Nullable Object>> all = new ArrayList<>();
    PerName.run(
        ids,
        id -> {
          TransactionDescription description = TransactionErrors.describe(admin, id);
          Map<TopicPartition, HeldUpPartition> heldUp = new HashMap<>();
          HeldUpPartition.of(admin, description.topicPartitions()).stream()
              .filter(each -> each.producer().producerId() == description.producerId())
              .forEach(each -> heldUp.put(each.id(), each));
          if (out.isJson()) {
            all.add(json(id, description, heldUp));
          } else {
            print(out, id, description, heldUp);
          }
        },
        () -> {
          if (out.isJson()) {
            out.json(all);
          }
        });
  }

  private static Map<String, @Nullable Object> json(
      String id, TransactionDescription description, Map<TopicPartition, HeldUpPartition> heldUp) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("transaction", id);
    json.put("state", description.state().toString());
    json.put("producer", description.producerId());
    json.put("epoch", description.producerEpoch());
    json.put("coordinator", description.coordinatorId());
    json.put("timeoutMs", description.transactionTimeoutMs());
    json.put(
        "startMs",
        description.transactionStartTimeMs().isPresent()
            ? description.transactionStartTimeMs().getAsLong()
            : null);
    json.put("partitions", sorted(description).stream().map(TopicPartition::toString).toList());
    json.put("holdsUp", HeldUpPartition.json(heldUp.values()));
    return json;
  }

  private static List<TopicPartition> sorted(TransactionDescription description) {
    return description.topicPartitions().stream().sorted(PartitionOffsets.ORDER).toList();
  }

  private static void print(
      Output out,
      String id,
      TransactionDescription description,
      Map<TopicPartition, HeldUpPartition> heldUp) {
    out.line(
        "%s: %s, since %s, time-out %s, producer %s in epoch %s, coordinated by node %s"
            .formatted(
                id,
                description.state(),
                Amounts.time(description.transactionStartTimeMs().orElse(-1)),
                Amounts.duration(description.transactionTimeoutMs()),
                description.producerId(),
                description.producerEpoch(),
                description.coordinatorId()));
    Table table = new Table("TOPIC", ">PARTITION", ">RECORDS HELD UP");
    for (TopicPartition partition : sorted(description)) {
      HeldUpPartition held = heldUp.get(partition);
      table.add(
          partition.topic(),
          partition.partition(),
          held == null ? "-" : Amounts.count(held.records()));
    }
    if (!description.topicPartitions().isEmpty()) {
      out.line(table);
    }
  }
}
