package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DeleteRecordsResult;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code barnabas topics trim}. */
@Command(
    name = "trim",
    aliases = "delete-records",
    description = {
      "Delete the oldest records of topics for good.",
      "Without --execute the command only shows what it would delete."
    })
final class TopicsTrim extends ClusterCommand.WithAdmin {
  @Parameters(
      paramLabel = "TOPIC",
      arity = "1..*",
      description = "The topics, or some of their partitions, as in orders:0,3.")
  private List<String> topics = List.of();

  @Option(
      names = "--before",
      required = true,
      paramLabel = "WHERE",
      description = {
        "The first record that stays in each partition: an offset, -N to keep the last N offsets, a"
            + " time such as 2026-11-21T13:00:00Z, a duration such as 7d to keep the records that"
            + " have come since then, or end to keep none."
      })
  private String before = "";

  @Option(names = "--execute", description = "Do it.")
  private boolean execute;

  @Option(names = "--force", description = "Also trim internal topics.")
  private boolean force;

  @Override
  void run(Admin admin, Output out) {
    if (before.matches("[0-9]+M")) {
      throw new InvalidArgumentException(
          "'%s' could mean minutes or months: write minutes as in 6m, and months as in 180d."
              .formatted(before));
    }
    From where = From.parse(before);
    Set<TopicPartition> chosen = PartitionChoice.read(admin, topics);
    if (!force) {
      InternalTopics.refuse(chosen.stream().map(TopicPartition::topic).toList());
    }
    List<OffsetTarget> targets =
        OffsetTarget.read(admin, new OffsetReset.To(where), chosen, Map.of());
    if (where instanceof From.Offset(long offset)) {
      targets.forEach(target -> checkWithin(offset, target));
    }
    if (execute) {
      delete(admin, targets);
    }
    if (out.isJson()) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("executed", execute);
      json.put("partitions", targets.stream().map(TopicsTrim::json).toList());
      out.json(json);
    } else {
      print(out, targets);
    }
  }

  /** A mistyped offset, or a time in milliseconds, must not delete all records. */
  private static void checkWithin(long offset, OffsetTarget target) {
    if (offset > target.end()) {
      throw new AdminException(
          "%s ends at offset %s, so nothing is deleted. To delete all records, use --before end."
              .formatted(target.id(), target.end()));
    }
  }

  /** A failure names each partition that was not trimmed. */
  private static void delete(Admin admin, List<OffsetTarget> targets) {
    DeleteRecordsResult result =
        admin.deleteRecords(
            targets.stream()
                .collect(
                    Collectors.toMap(
                        OffsetTarget::id, target -> RecordsToDelete.beforeOffset(target.then()))));
    var byName =
        result.lowWatermarks().entrySet().stream()
            .collect(Collectors.toMap(each -> each.getKey().toString(), Map.Entry::getValue));
    PerName.run(
        targets.stream().map(target -> target.id().toString()).toList(),
        name -> Cluster.await(Objects.requireNonNull(byName.get(name))));
  }

  private static Map<String, Object> json(OffsetTarget target) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("topic", target.id().topic());
    json.put("partition", target.id().partition());
    json.put("start", target.start());
    json.put("then", target.then());
    json.put("end", target.end());
    return json;
  }

  private void print(Output out, List<OffsetTarget> targets) {
    Table table = new Table("TOPIC", ">PARTITION", ">START", ">THEN", ">END", ">DELETES");
    for (OffsetTarget target : targets) {
      table.add(
          target.id().topic(),
          target.id().partition(),
          Amounts.count(target.start()),
          Amounts.count(target.then()),
          Amounts.count(target.end()),
          Amounts.count(target.then() - target.start()));
    }
    out.line(table);
    out.line(execute ? "It is done." : "Nothing is deleted yet. Do it with --execute.");
  }
}
