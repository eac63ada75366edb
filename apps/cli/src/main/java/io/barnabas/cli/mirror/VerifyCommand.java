package io.barnabas.cli.mirror;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.mirror.MirrorCheck;
import io.barnabas.admin.mirror.MirrorView;
import io.barnabas.admin.mirror.Mirrors;
import io.barnabas.admin.mirror.Verification;
import io.barnabas.admin.records.OffsetReader;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.metadata.Mirror;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "verify",
    description = {
      "Read the committed records of both clusters, and compare their digests.",
      "The exit code is 3 if they differ."
    })
final class VerifyCommand extends MirrorCommand.Named {
  private static final int SHOWN_DIGITS = 16;

  @Mixin private SourceOptions from = new SourceOptions();

  @Option(names = "--topics", paramLabel = "REGEX", description = MirrorCommand.TOPICS)
  private String topics = Mirror.ALL_TOPICS;

  private boolean isEqual;

  @Override
  void run(String mirror, ClientFactory cluster, Reports reports, Output out) {
    MirrorView view = Mirrors.named(reports, mirror);
    ClientFactory source = from.connectToSource(Optional.of(view.source()), out).clients();
    try (Admin there = source.admin();
        Admin here = cluster.admin();
        var original = new OffsetReader(source.consumer(Verification.consumerSettings()));
        var copy = new OffsetReader(cluster.consumer(Verification.consumerSettings()))) {
      if (MirrorCheck.isSameCluster(there, here)) {
        throw new AdminException(
            "The source's address leads to this cluster. Correct it with --from.");
      }
      Verification result =
          Verification.of(
              view,
              topics,
              new Verification.Clients(there, original),
              new Verification.Clients(here, copy));
      isEqual = result.isEqual();
      out.show(result, () -> print(result, out));
    }
  }

  @Override
  protected int exitCode() {
    return isEqual ? 0 : MirrorCommand.PROBLEM;
  }

  private static void print(Verification result, Output out) {
    Table table = new Table("PARTITION", ">FROM", ">TO", ">RECORDS", ">COMPACTED", "SHA-256");
    for (Verification.Partition each : result.partitions()) {
      table.add(
          each.id(),
          each.from(),
          each.to(),
          Amounts.count(each.records()),
          Amounts.count(each.compacted()),
          each.difference().isPresent() ? "differs" : each.digest().substring(0, SHOWN_DIGITS));
    }
    out.line(table);
    result
        .partitions()
        .forEach(it -> it.difference().ifPresent(why -> out.line(it.id() + ": " + why)));
    if (!result.missingTopics().isEmpty()) {
      out.line(
          "The mirror lacks these topics: %s."
              .formatted(Amounts.abbreviatedList(result.missingTopics())));
    }
    long unchecked =
        result.partitions().stream().mapToLong(Verification.Partition::unchecked).sum();
    out.line(
        "%s: %s equal.%s"
            .formatted(
                result.isEqual() ? "No difference" : "The clusters differ",
                Amounts.countIs(result.records(), "record"),
                unchecked == 0
                    ? ""
                    : " %s not compared.".formatted(Amounts.countIs(unchecked, "offset"))));
  }
}
