package io.barnabas.cli.topics;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.Outcomes;
import io.barnabas.admin.PerName;
import io.barnabas.admin.balance.MoveExecutor;
import io.barnabas.admin.balance.ReplicationChange;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.topic.LeaderChanges;
import io.barnabas.admin.explain.topic.TopicRows;
import io.barnabas.admin.topics.LogPosition;
import io.barnabas.admin.topics.OffsetTarget;
import io.barnabas.admin.topics.ReplicaProbe;
import io.barnabas.admin.topics.ReplicaView;
import io.barnabas.admin.topics.TopicSummary;
import io.barnabas.admin.topics.TopicView;
import io.barnabas.admin.topics.Topics;
import io.barnabas.admin.topics.Trim;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.client.SettingsPrinter;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.options.Confirmation;
import io.barnabas.cli.options.ThrottleOption;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.metadata.TopicImage;
import io.barnabas.reports.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "topics",
    description = "List, describe, create, change and delete topics.",
    subcommands = {
      TopicsCommand.Show.class,
      TopicsCommand.Describe.class,
      TopicsCommand.Create.class,
      TopicsCommand.AddPartitions.class,
      TopicsCommand.Replicas.class,
      TopicsCommand.DeleteRecords.class,
      TopicsCommand.Delete.class,
      TopicsConfig.class
    })
public final class TopicsCommand extends CommandGroup {

  @Command(name = "list", description = "List the topics.")
  static final class Show extends ClientCommand.WithReports {
    private record Row(@Json.Inline TopicSummary summary, Optional<Finding> problem) {}

    @Option(names = "--internal", description = "Also list the cluster's internal topics.")
    private boolean internal;

    @Override
    protected void run(Admin admin, Reports reports, Output out) {
      List<TopicSummary> topics = TopicSummary.list(admin, internal);
      TopicRows.Problems problems = TopicRows.problems(reports);
      List<Row> rows =
          topics.stream()
              .map(it -> new Row(it, Optional.ofNullable(problems.byTopic().get(it.topic()))))
              .toList();
      Table table = new Table("TOPIC", ">PARTITIONS", ">REPLICAS", "HEALTH");
      for (Row row : rows) {
        TopicSummary topic = row.summary();
        table.add(
            topic.topic(), topic.partitions(), topic.replicas(), health(topic, row.problem()));
      }
      out.show(rows, table, "There are no topics.");
      problems.gaps().forEach(gap -> out.warn("Some problems may not be shown. " + gap));
    }

    private static String health(TopicSummary topic, Optional<Finding> problem) {
      if (topic.withoutLeader() > 0) {
        return topic.withoutLeader() + " without leader";
      }
      if (problem.isPresent()) {
        return problem.get().cause().toLowerCase(Locale.ROOT).replace('_', ' ');
      }
      return topic.underReplicated() > 0 ? topic.underReplicated() + " under-replicated" : "ok";
    }
  }

  @Command(
      name = "describe",
      description = "Show topics: partitions, leaders, replicas, offsets, settings.")
  static final class Describe extends ClientCommand {
    @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "The topics.")
    private List<String> names = List.of();

    @Option(
        names = "--replicas",
        description = {
          "Also show each replica as its node reports it: the leader epoch, the log start offset,"
              + " the log end offset and the high watermark.",
          "A node that is down reports nothing. A replica that is behind may report no"
              + " high watermark."
        })
    private boolean replicas;

    @Override
    protected void run(ClientFactory cluster, Output out) {
      try (Admin admin = cluster.admin();
          ReplicaProbe probe = cluster.replicaProbe();
          Reports reports = cluster.reports()) {
        Outcomes<TopicView> topics =
            TopicView.read(admin, names, replicas ? Optional.of(probe) : Optional.empty());
        LeaderChanges changes = new LeaderChanges(reports, names);
        showEach(names, topics, topic -> print(out, topic, changes), out);
      }
    }

    private void print(Output out, TopicView topic, LeaderChanges changes) {
      out.line(
          "%s: %s, %s, id %s"
              .formatted(
                  topic.topic(),
                  Amounts.count(topic.partitions().size(), "partition"),
                  Amounts.count(topic.replicationFactor(), "replica"),
                  topic.id()));
      topic.settings().forEach((name, value) -> out.line("  " + name + "=" + value));
      Table table = new Table(">PARTITION", ">LEADER", "REPLICAS", "ISR", ">START", ">END");
      for (TopicView.Partition each : topic.partitions()) {
        table.add(
            each.partition(),
            each.leader() < 0 ? "none" : each.leader(),
            each.replicas(),
            each.isr(),
            each.startOffset(),
            each.endOffset());
      }
      out.line(table);
      if (replicas) {
        out.line(replicaTable(topic.partitions()));
      }
      out.flush();
      changes.of(topic).forEach(out::line);
    }

    /**
     * Builds a table with the state and offsets of each replica. A dash stands for a value that a
     * replica does not report.
     */
    static Table replicaTable(List<TopicView.Partition> partitions) {
      Table table =
          new Table(
              ">PARTITION",
              ">NODE",
              "ROLE",
              "STATE",
              ">LEADER EPOCH",
              ">START",
              ">END",
              ">HIGH WATERMARK",
              ">LAG");
      for (TopicView.Partition partition : partitions) {
        for (ReplicaView each : partition.replicaStates().orElseThrow()) {
          ReplicaProbe.Progress log = each.progress();
          table.add(
              partition.partition(),
              each.node(),
              each.isLeader() ? "leader" : "follower",
              each.state(),
              log.leaderEpoch(),
              log.startOffset(),
              log.endOffset(),
              log.highWatermark(),
              each.lag());
        }
      }
      return table;
    }
  }

  @Command(name = "create", description = "Create topics.")
  static final class Create extends ClientCommand.WithAdmin {
    @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "The topics.")
    private List<String> names = List.of();

    @Option(
        names = {"-p", "--partitions"},
        paramLabel = "N",
        description = "The number of partitions. Default: the cluster's setting.")
    private @Nullable Integer partitions;

    @Option(
        names = {"-r", "--replicas"},
        paramLabel = "N",
        description = "The replication factor. Default: the cluster's setting.")
    private @Nullable Short replicas;

    @Option(
        names = {"-c", "--config"},
        paramLabel = "NAME=VALUE",
        description = "A setting of the topics, such as retention.ms=7d. May be repeated.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--if-not-exists", description = "Skip topics that already exist.")
    private boolean ifNotExists;

    @Override
    protected void run(Admin admin, Output out) {
      Outcomes<Topics.Created> outcomes =
          Topics.create(
              admin,
              names,
              Optional.ofNullable(partitions),
              Optional.ofNullable(replicas),
              settings);
      PerName.run(
          names,
          name -> {
            try {
              Topics.Created topic = outcomes.await(name);
              out.show(topic, topic.sentence());
              SettingsPrinter.warnOfRetention(settings, out);
            } catch (TopicExistsException e) {
              if (!ifNotExists) {
                throw new AdminException("The topic " + name + " exists already.", e);
              }
            }
          });
    }
  }

  @Command(
      name = "add-partitions",
      description = {
        "Increase a topic's number of partitions.",
        "Records with keys may then go to other partitions than before."
      })
  static final class AddPartitions extends ClientCommand.WithAdmin {
    @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "TOTAL", description = "The new number of partitions.")
    private int total;

    @Override
    protected void run(Admin admin, Output out) {
      out.show(
          Topics.addPartitions(admin, name, total),
          "%s has %s now.".formatted(name, Amounts.count(total, "partition")));
    }
  }

  @Command(
      name = "replicas",
      description =
          "Change a topic's replication factor, and wait until the new replicas are in sync.")
  static final class Replicas extends ClientCommand.WithReports {

    @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "COUNT", description = "The new replication factor.")
    private int count;

    @Mixin private ThrottleOption throttle = new ThrottleOption();

    @Override
    protected void run(Admin admin, Reports reports, Output out) {
      if (count < 1) {
        throw new InvalidArgumentException("COUNT must be 1 or more.");
      }
      ReplicationChange.minIsrWarning(admin, name, count).ifPresent(out::warn);
      MoveExecutor executor =
          new MoveExecutor(
              admin, reports, throttle.bytesPerSecond(), MoveExecutor.AT_ONCE, out::progress);
      out.show(
          ReplicationChange.run(executor, name, count),
          "%s has %s now.".formatted(name, Amounts.count(count, "replica")));
    }
  }

  @Command(
      name = "trim",
      aliases = "delete-records",
      description = {
        "Permanently delete the oldest records of topics.",
        "Without --execute the command only shows what it would delete."
      })
  static final class DeleteRecords extends ClientCommand.WithAdmin {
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
          "The first record to keep in each partition: an offset, -N to keep the last"
              + " N offsets, a time such as 2026-11-21T13:00:00Z, a duration such as 7d to"
              + " keep the records newer than that, or end to keep none."
        })
    private String before = "";

    @Option(names = "--execute", description = "Make the changes. Default: only show them.")
    private boolean execute;

    @Option(names = "--force", description = "Also trim internal topics.")
    private boolean force;

    @Override
    protected void run(Admin admin, Output out) {
      if (before.matches("[0-9]+M")) {
        throw new InvalidArgumentException(
            "'%s' could mean minutes or months: write minutes as in 6m, and months as in 180d."
                .formatted(before));
      }
      LogPosition position = LogPosition.parse(before);
      Trim plan = Trim.plan(admin, topics, position, force);
      if (position instanceof LogPosition.Offset(long offset)) {
        plan.requireReachedByAll(offset);
      }
      Trim trim = execute ? plan.execute(admin) : plan;
      out.show(trim, () -> print(out, trim.partitions()));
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

  @Command(name = "delete", description = "Delete topics with all their records.")
  static final class Delete extends ClientCommand {
    @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "The topics.")
    private List<String> names = List.of();

    @Option(names = "--if-exists", description = "Skip topics that do not exist.")
    private boolean ifExists;

    @Option(
        names = "--force",
        description = "Also delete internal topics, such as __consumer_offsets.")
    private boolean force;

    @Mixin private Confirmation confirmation = new Confirmation();

    @Override
    protected void run(ClientFactory cluster, Output out) {
      // Nodes delete the state of transactions and share groups only for the default client ID.
      try (Admin admin = force ? cluster.admin(ClientFactory.DEFAULT_CLIENT_ID) : cluster.admin()) {
        boolean isRefused = !force && names.stream().anyMatch(TopicImage::isInternal);
        report(
            confirmation.isNeeded(out) && !isRefused
                ? deleteIfAgreed(cluster, admin, out)
                : Topics.delete(admin, names, force),
            out);
      }
    }

    private Outcomes<String> deleteIfAgreed(ClientFactory cluster, Admin admin, Output out) {
      DeletionPreview preview;
      try (Reports reports = cluster.reports()) {
        preview = confirmation.ask(out, () -> DeletionPreview.of(admin, reports, names));
      }
      return name -> {
        preview.delete(admin, name, force);
        return name;
      };
    }

    private void report(Outcomes<String> deleted, Output out) {
      PerName.run(
          names,
          name -> {
            try {
              out.show(Map.of("topic", deleted.await(name)), "Deleted " + name + ".");
            } catch (UnknownTopicOrPartitionException e) {
              if (!ifExists) {
                throw e;
              }
            }
          });
    }
  }
}
