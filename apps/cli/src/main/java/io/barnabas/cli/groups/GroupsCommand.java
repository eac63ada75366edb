package io.barnabas.cli.groups;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.Outcomes;
import io.barnabas.admin.PerName;
import io.barnabas.admin.changes.Effect;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Verdict;
import io.barnabas.admin.explain.group.GroupSurvey;
import io.barnabas.admin.groups.GroupHealth;
import io.barnabas.admin.groups.GroupJudge;
import io.barnabas.admin.groups.GroupReset;
import io.barnabas.admin.groups.GroupTable;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.admin.groups.Groups;
import io.barnabas.admin.queues.Redrive;
import io.barnabas.admin.topics.LogPosition;
import io.barnabas.admin.topics.OffsetReset;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.options.Confirmation;
import io.barnabas.cli.options.WatchOption;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "groups",
    description = "List, describe, reset, configure and delete consumer and share groups.",
    subcommands = {
      GroupsCommand.Show.class,
      GroupsCommand.Describe.class,
      GroupsCommand.Reset.class,
      GroupsRedrive.class,
      GroupsConfig.class,
      GroupsCommand.Delete.class
    })
public final class GroupsCommand extends CommandGroup {

  @Command(name = "list", description = "List the groups, each with its lag and its worst problem.")
  static final class Show extends ClientCommand {
    @Option(
        names = "--state",
        paramLabel = "STATE",
        split = ",",
        description = "Only groups in this state, such as Stable or Empty. May be repeated.")
    private List<String> states = List.of();

    @Option(
        names = "--type",
        paramLabel = "TYPE",
        split = ",",
        description = "Only groups of this type, such as Consumer or Share. May be repeated.")
    private List<String> types = List.of();

    @Mixin private WatchOption watch = new WatchOption();

    @Override
    protected void run(ClientFactory cluster, Output out) {
      Set<GroupState> inStates =
          parseEnumOption("state", states, EnumSet.complementOf(EnumSet.of(GroupState.UNKNOWN)));
      Set<GroupType> ofTypes =
          parseEnumOption("type", types, EnumSet.complementOf(EnumSet.of(GroupType.UNKNOWN)));
      try (Admin admin = cluster.admin();
          Reports reports = cluster.reports()) {
        GroupJudge.Source judges = GroupSurvey.ofList(admin, reports);
        watch.run(
            out,
            () ->
                show(
                    GroupTable.of(admin, reports, Groups.list(admin, inStates, ofTypes), judges),
                    out));
      }
    }

    private static void show(GroupTable groups, Output out) {
      Table table = new Table("GROUP", "TYPE", "PROTOCOL", "STATE", ">LAG", "PROBLEM");
      for (GroupTable.Row row : groups.rows()) {
        Groups.Summary each = row.summary();
        table.add(
            each.group(),
            each.type(),
            each.protocol().isEmpty() ? "-" : each.protocol(),
            each.state(),
            row.lag(),
            problem(row.health()));
      }
      out.show(groups.rows(), table, "There are no such groups.");
      // A warning before a long table would scroll out of sight.
      out.flush();
      groups.gaps().forEach(gap -> out.warn("Some lags or problems may not be shown. " + gap));
    }

    /**
     * Returns the text for the PROBLEM column: the cause of the group's worst finding, such as
     * {@code Partition stuck}, or a dash if it is healthy.
     */
    private static String problem(GroupHealth health) {
      return health
          .finding()
          .map(Finding::cause)
          .map(it -> it.charAt(0) + it.substring(1).toLowerCase(Locale.ROOT).replace('_', ' '))
          .orElse(health.verdict() == Verdict.WELL ? "-" : "Cannot tell");
    }

    /**
     * Parses the user's texts as enum constants, ignoring case, and throws if one is not among the
     * allowed constants.
     */
    static <E extends Enum<E>> Set<E> parseEnumOption(String what, List<String> texts, Set<E> all) {
      return texts.stream()
          .map(text -> parseEnumOption(what, text, all))
          .collect(Collectors.toSet());
    }

    private static <E extends Enum<E>> E parseEnumOption(String what, String text, Set<E> all) {
      return all.stream()
          .filter(each -> each.toString().equalsIgnoreCase(text))
          .findFirst()
          .orElseThrow(() ->
              new InvalidArgumentException(
                  "'%s' is not a %s of a group: say one of %s."
                      .formatted(
                          text,
                          what,
                          all.stream().map(String::valueOf).collect(Collectors.joining(", ")))));
    }
  }

  @Command(
      name = "describe",
      description = {
        "Show groups: the owner, the committed offset and the lag of each partition.",
        "For a share group: the records that wait, are in flight, were redelivered or became dead"
            + " letters."
      })
  static final class Describe extends ClientCommand {
    @Parameters(paramLabel = "GROUP", arity = "1..*", description = "The groups.")
    private List<String> names = List.of();

    @Option(
        names = "--members",
        description = "Also show each member, with its host and its partitions.")
    private boolean withMembers;

    @Mixin private WatchOption watch = new WatchOption();

    @Override
    protected void run(ClientFactory cluster, Output out) {
      try (Admin admin = cluster.admin();
          NodeClient client = cluster.nodeClient();
          Reports reports = cluster.reports()) {
        Outcomes<GroupView> groups = name -> GroupView.read(admin, client, reports, name);
        watch.run(
            out,
            () -> showEach(names, groups, group -> GroupText.print(out, group, withMembers), out));
      }
    }
  }

  @Command(
      name = "reset",
      description = {
        "Preview a reset of a group's offsets; --execute commits the new offsets.",
        "The group must have no members. A missing group is created.",
        "A position outside the log is clamped to its start or its end, and the command says so."
      })
  static final class Reset extends ClientCommand.WithAdmin {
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
          "The new position: beginning, end, an offset, -N for the last N records of"
              + " each partition, a time such as 2026-11-21T13:00:00Z or @1795266000000,",
          "or a duration such as 1h30m or 7d for that long ago."
        })
    private @Nullable String where;

    @Option(
        names = "--shift-by",
        paramLabel = "N",
        description = "Add this number to the committed offsets. It may be negative.")
    private @Nullable Long shift;

    @Option(names = "--share", description = "Create a missing group as a share group.")
    private boolean share;

    @Option(names = "--execute", description = "Make the changes. Default: only show them.")
    private boolean execute;

    @Override
    protected void run(Admin admin, Output out) {
      if ((where == null) == (shift == null)) {
        throw new InvalidArgumentException("Say where to, either with --to or with --shift-by.");
      }
      OffsetReset reset =
          where == null
              ? new OffsetReset.By(Objects.requireNonNull(shift))
              : new OffsetReset.To(LogPosition.parse(where));
      GroupReset found = GroupReset.plan(admin, group, topics, "--topic", reset);
      GroupReset plan = share ? found.ofShareGroup(admin) : found;
      out.show(execute ? plan.execute(admin) : plan, () -> print(out, plan));
    }

    private void print(Output out, GroupReset plan) {
      Table table =
          new Table(
              "TOPIC",
              ">PARTITION",
              plan.isShare() ? ">START" : ">COMMITTED",
              ">THEN",
              ">END",
              ">LAG THEN");
      for (GroupReset.Partition row : plan.partitions()) {
        table.add(
            row.id().topic(),
            row.id().partition(),
            row.committed(),
            Amounts.count(row.then()),
            Amounts.count(row.end()),
            Amounts.count(row.end() - row.then()));
      }
      out.line(table);
      plan.warnings().forEach(out::line);
      out.line(plan.describeEffect());
      if (plan.isShare()) {
        out.line(
            "The group gets all records from the new offsets on, also those that it has finished.");
      }
      out.line(execute ? "It is done." : "Nothing is changed yet. Do it with --execute.");
    }
  }

  @Command(
      name = "delete",
      description = "Delete groups without members, and their committed offsets.")
  static final class Delete extends ClientCommand.WithAdmin {
    @Parameters(paramLabel = "GROUP", arity = "1..*", description = "The groups.")
    private List<String> groups = List.of();

    @Mixin private Confirmation confirmation = new Confirmation();

    @Override
    protected void run(Admin admin, Output out) {
      List<String> warnings =
          groups.stream().flatMap(it -> Redrive.deletionWarning(it).stream()).toList();
      if (confirmation.isNeeded(out)) {
        var _ = confirmation.ask(out, () -> new Confirmation.Losses(warnings, Effect.NONE));
      } else {
        warnings.forEach(out::warn);
      }
      Outcomes<String> deleted = Groups.delete(admin, groups);
      PerName.run(
          groups,
          group -> out.show(Map.of("group", deleted.await(group)), "Deleted " + group + "."));
    }
  }
}
