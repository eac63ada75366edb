package io.barnabas.cli.mirror;

import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.mirror.CopyEstimate;
import io.barnabas.admin.mirror.MirrorCheck;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.text.Output;
import io.barnabas.metadata.Mirror;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "check",
    description = {
      "Show what a mirror would not copy, and estimate how long the copy would"
          + " take. Changes nothing.",
      "The exit code is 3 if topics cannot be copied."
    })
final class CheckCommand extends ClientCommand.WithAdmin {
  @Mixin private SourceOptions from = new SourceOptions();

  @Option(names = "--topics", paramLabel = "REGEX", description = MirrorCommand.TOPICS)
  private String topics = Mirror.ALL_TOPICS;

  @Option(names = "--throttle", paramLabel = "RATE", description = MirrorCommand.THROTTLE)
  private String rate = "none";

  private boolean hasProblems;

  @Override
  protected void run(Admin here, Output out) {
    long limit = MirrorCommand.bytesPerSecond(rate);
    ClientFactory source = from.connectToSource(Optional.empty(), out).clients();
    try (Admin there = source.admin();
        NodeClient fetcher = source.nodeClient()) {
      MirrorCheck check = MirrorCheck.of(there, fetcher, here, topics, limit);
      hasProblems = !check.problems().isEmpty();
      out.show(check, () -> print(check, out));
    }
  }

  @Override
  protected int exitCode() {
    return hasProblems ? MirrorCommand.PROBLEM : 0;
  }

  private static void print(MirrorCheck check, Output out) {
    CopyEstimate estimate = check.estimate();
    out.line(
        "Selected: %s with %s and %s."
            .formatted(
                Amounts.count(check.topics(), "topic"),
                Amounts.count(check.partitions(), "partition"),
                Amounts.count(estimate.records(), "offset")));
    if (estimate.estimatedMs().isPresent()) {
      out.line(
          "That is about %s per replica, and takes about %s at %s/s."
              .formatted(
                  Amounts.bytes(estimate.bytes()),
                  Amounts.duration(estimate.estimatedMs().getAsLong()),
                  Amounts.bytes(estimate.bytesPerSecond())));
    }
    MirrorText.printLeftOut(check.leftOut(), out);
    out.line(
        "Never copied: replication factors, brokers' settings, transactional ids,"
            + " delegation tokens, and topics and groups that the source hides from this user.");
    check.warnings().forEach(warning -> out.line("Warning: " + warning));
    check.problems().forEach(problem -> out.line("Problem: " + problem));
  }
}
