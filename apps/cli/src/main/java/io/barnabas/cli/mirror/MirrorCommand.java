package io.barnabas.cli.mirror;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.mirror.MirrorCheck;
import io.barnabas.admin.mirror.MirrorControl;
import io.barnabas.admin.mirror.MirrorView;
import io.barnabas.admin.mirror.Mirrors;
import io.barnabas.admin.units.Sizes;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.metadata.Mirror;
import io.barnabas.metadata.MirrorSource;
import io.barnabas.mirror.commands.MirrorRequest;
import io.barnabas.reports.mirror.MirrorsQuery;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code barnabas mirror}, and its subcommands that define mirrors. */
@Command(
    name = "mirror",
    description =
        "Copy topics from Kafka or Barnabas with their offsets, and fail over to" + " the copies.",
    subcommands = {
      CheckCommand.class,
      MirrorCommand.Create.class,
      MirrorCommand.ListAll.class,
      StatusCommand.class,
      MirrorCommand.Update.class,
      MirrorCommand.Pause.class,
      MirrorCommand.Resume.class,
      VerifyCommand.class,
      PromoteCommand.class,
      MirrorCommand.Delete.class
    })
public final class MirrorCommand extends CommandGroup {
  /** The exit code of a command that has found a problem. */
  static final int PROBLEM = 3;

  static final String TOPICS =
      "A regular expression that must match the whole topic name. Default: all"
          + " topics except internal ones.";
  static final String THROTTLE =
      "The most that each node may fetch per second, such as 20MiB, or none for" + " no limit.";

  static long bytesPerSecond(String rate) {
    return rate.equals("none") ? 0 : Sizes.parseRate(rate);
  }

  /** The base of the subcommands that take the name of one mirror as their argument. */
  abstract static class Named extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The mirror.")
    private String name = "";

    abstract void run(String mirror, ClientFactory cluster, Reports reports, Output out);

    @Override
    protected final void run(ClientFactory cluster, Output out) {
      try (Reports reports = cluster.reports()) {
        run(name, cluster, reports, out);
      }
    }
  }

  @Command(
      name = "create",
      description =
          "Create a mirror, which copies topics, their settings, group offsets, ACLs"
              + " and quotas.")
  static final class Create extends Named {
    @Mixin private SourceOptions from = new SourceOptions();

    @Option(names = "--topics", paramLabel = "REGEX", description = TOPICS)
    private String topics = Mirror.ALL_TOPICS;

    @Option(names = "--throttle", paramLabel = "RATE", description = THROTTLE)
    private String rate = "none";

    @Option(names = "--no-acls", description = "Copy neither ACLs nor quotas.")
    private boolean skipsAccess;

    @Override
    void run(String mirror, ClientFactory cluster, Reports reports, Output out) {
      long limit = bytesPerSecond(rate);
      MirrorSource source = from.sourceDefinition(out, other -> checkDiffers(other, cluster));
      MirrorView view =
          new MirrorControl(reports)
              .create(new Mirror(mirror, source, topics, limit, !skipsAccess, false));
      out.show(
          view,
          "Created the mirror %s. Follow it with: %s"
              .formatted(
                  mirror, cluster.withConnectionOptions(ShellCommand.of("mirror status", mirror))));
    }

    private static void checkDiffers(ClientFactory source, ClientFactory target) {
      try (Admin there = source.admin();
          Admin here = target.admin()) {
        if (MirrorCheck.isSameCluster(there, here)) {
          throw new AdminException(
              "The source has the id of this cluster. Name the target with --bootstrap.");
        }
      }
    }
  }

  @Command(name = "list", description = "List the mirrors with their lag.")
  static final class ListAll extends ClientCommand {
    @Override
    protected void run(ClientFactory cluster, Output out) {
      try (Reports reports = cluster.reports()) {
        List<MirrorView> all = Mirrors.read(reports, MirrorsQuery.ALL).mirrors();
        Table table = new Table("MIRROR", "SOURCE", "STATE", ">TOPICS", ">PROMOTED", "LAG");
        for (MirrorView each : all) {
          table.add(
              each.name(),
              each.source(),
              MirrorText.state(each),
              each.topics().size(),
              each.promoted().size(),
              each.topics().isEmpty() ? "-" : each.lag().inWords());
        }
        out.show(all, table, "There are no mirrors.");
      }
    }
  }

  @Command(
      name = "update",
      description = "Change a mirror. --from and --from-config replace all its client settings.")
  static final class Update extends Named {
    @Mixin private SourceOptions from = new SourceOptions();

    @Option(
        names = "--topics",
        paramLabel = "REGEX",
        description = "A new regular expression that selects the topics to copy from now on.")
    private @Nullable String topics;

    @Option(names = "--throttle", paramLabel = "RATE", description = THROTTLE)
    private @Nullable String rate;

    @Override
    void run(String mirror, ClientFactory cluster, Reports reports, Output out) {
      if (!from.isGiven() && topics == null && rate == null) {
        throw new InvalidArgumentException("Give --from, --from-config, --topics or --throttle.");
      }

      Optional<MirrorSource> source =
          from.isGiven() ? Optional.of(from.sourceDefinition(out, _ -> {})) : Optional.empty();
      var update =
          new MirrorRequest.Update(
              mirror,
              source.map(MirrorSource::bootstrapServers),
              source.map(MirrorSource::settings),
              Optional.ofNullable(topics),
              Optional.ofNullable(rate).map(MirrorCommand::bytesPerSecond));
      out.show(
          new MirrorControl(reports).update(update), "Updated the mirror %s.".formatted(mirror));
    }
  }

  @Command(name = "pause", description = "Stop copying. The topics stay read-only.")
  static final class Pause extends Named {
    @Override
    void run(String mirror, ClientFactory cluster, Reports reports, Output out) {
      out.show(new MirrorControl(reports).pause(mirror), "Paused the mirror %s.".formatted(mirror));
    }
  }

  @Command(
      name = "resume",
      description =
          "Resume copying after a pause, or after the mirror stopped at an invalid" + " batch.")
  static final class Resume extends Named {
    @Override
    void run(String mirror, ClientFactory cluster, Reports reports, Output out) {
      out.show(
          new MirrorControl(reports).resume(mirror), "Resumed the mirror %s.".formatted(mirror));
    }
  }

  @Command(
      name = "delete",
      description = "Delete a mirror whose topics are all promoted or deleted. No record is lost.")
  static final class Delete extends Named {
    @Override
    void run(String mirror, ClientFactory cluster, Reports reports, Output out) {
      out.show(
          new MirrorControl(reports).delete(mirror),
          "Deleted the mirror %s. Its topics stay.".formatted(mirror));
    }
  }
}
