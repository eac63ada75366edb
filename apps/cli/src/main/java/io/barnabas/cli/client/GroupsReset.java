package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code barnabas groups reset}. */
@Command(
    name = "reset",
    description = {
      "Show new offsets for a group; --execute commits them.",
      "The group must have no members. A missing group is created.",
      "An offset outside the log becomes the start or the end of the log."
    })
final class GroupsReset extends ClusterCommand.WithAdmin {
  @Parameters(paramLabel = "GROUP", description = "The group.")
  private String group = "";

  @Option(
      names = {"-t", "--topic"},
      paramLabel = "TOPIC[:N,N]",
      description = {
        "Only this topic, or these of its partitions. May be repeated.",
        "Default: all partitions with a committed offset."
      })
  private List<String> topics = List.of();

  @Option(
      names = "--to",
      paramLabel = "WHERE",
      description = {
        "Where to: beginning, end, an offset, -N for the last N records of each partition, a time"
            + " such as 2026-11-21T13:00:00Z,",
        "or a duration such as 1h30m or 7d for the records that have come since then."
      })
  private @Nullable String where;

  @Option(
      names = "--shift-by",
      paramLabel = "N",
      description = "Add this number to the committed offsets. It may be negative.")
  private @Nullable Long shift;

  @Option(names = "--execute", description = "Do it.")
  private boolean execute;

  @Override
  void run(Admin admin, Output out) {
    if ((where == null) == (shift == null)) {
      throw new InvalidArgumentException("Say where to, either with --to or with --shift-by.");
    }
    OffsetReset reset =
        where == null
            ? new OffsetReset.By(Objects.requireNonNull(shift))
            : new OffsetReset.To(From.parse(where));
    refuseMembers(admin);
    Map<TopicPartition, Long> committed = GroupView.committed(admin, group);
    List<OffsetTarget> rows =
        OffsetTarget.read(admin, reset, partitions(admin, committed), committed);
    if (execute) {
      execute(admin, rows);
    }
    if (out.isJson()) {
      out.json(json(rows));
    } else {
      print(out, rows);
    }
  }

  private void refuseMembers(Admin admin) {
    try {
      GroupState state = GroupDescriptions.of(admin, group).groupState();
      if (state != GroupState.EMPTY && state != GroupState.DEAD) {
        throw new AdminException(GroupErrors.hasMembers(group));
      }
    } catch (GroupIdNotFoundException e) {
      // Setting the offsets creates the group.
    }
  }

  private Set<TopicPartition> partitions(Admin admin, Map<TopicPartition, Long> committed) {
    if (!topics.isEmpty()) {
      return PartitionChoice.read(admin, topics);
    }
    if (committed.isEmpty()) {
      throw new AdminException(
          "The group %s has committed nothing: say which topics with --topic.".formatted(group));
    }
    return committed.keySet();
  }

  private void execute(Admin admin, List<OffsetTarget> rows) {
    Map<TopicPartition, OffsetAndMetadata> offsets =
        rows.stream()
            .collect(Collectors.toMap(OffsetTarget::id, row -> new OffsetAndMetadata(row.then())));
    GroupErrors.await(group, admin.alterConsumerGroupOffsets(group, offsets).all());
  }

  private void print(Output out, List<OffsetTarget> rows) {
    Table table = new Table("TOPIC", ">PARTITION", ">COMMITTED", ">THEN", ">END", ">LAG THEN");
    for (OffsetTarget row : rows) {
      table.add(
          row.id().topic(),
          row.id().partition(),
          TopicsDescribe.text(row.committed()),
          Amounts.count(row.then()),
          Amounts.count(row.end()),
          Amounts.count(row.end() - row.then()));
    }
    out.line(table);
    out.line(execute ? "It is done." : "Nothing is changed yet. Do it with --execute.");
  }

  private Map<String, @Nullable Object> json(List<OffsetTarget> rows) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("group", group);
    json.put("executed", execute);
    List<Map<String, @Nullable Object>> partitions = new ArrayList<>();
    for (OffsetTarget row : rows) {
      Map<String, @Nullable Object> one = new LinkedHashMap<>();
      one.put("topic", row.id().topic());
      one.put("partition", row.id().partition());
      one.put("committed", row.committed().isPresent() ? row.committed().getAsLong() : null);
      one.put("then", row.then());
      one.put("end", row.end());
      partitions.add(one);
    }
    json.put("partitions", partitions);
    return json;
  }
}
