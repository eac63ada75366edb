package io.barnabas.cli.groups;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.queues.Redrive;
import io.barnabas.admin.queues.Redriver;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "redrive",
    description = {
      "Count the dead letters of a share group; --execute sends the records back"
          + " to their source topics.",
      "Each record is appended to its source partition again, so all groups of the topic get it.",
      "The share group GROUP.redrive keeps the progress: the next run sends only newer dead"
          + " letters."
    })
final class GroupsRedrive extends ClientCommand {
  /**
   * The settings of the producer that resends dead letters. Its size limits are high so that only
   * the topics' limits apply, and it compresses because a record may have fitted only in compressed
   * form.
   */
  private static final Map<String, String> PRODUCER_SETTINGS =
      Map.of(
          "acks", "all",
          "enable.idempotence", "true",
          "compression.type", "gzip",
          "linger.ms", "0",
          "buffer.memory", Integer.toString(128 << 20),
          "max.request.size", Integer.toString(128 << 20));

  @Parameters(paramLabel = "GROUP", description = "The share group.")
  private String group = "";

  @Option(names = "--execute", description = "Send the records. Default: only count them.")
  private boolean execute;

  @Option(
      names = "--compacted",
      description =
          "Also send to compacted topics, where a record replaces newer values of its key.")
  private boolean compacted;

  @Option(
      names = "--trust",
      paramLabel = "TOPIC",
      description = "Send dead letters to this topic even if they could be forged. Repeatable.")
  private List<String> trusted = new ArrayList<>();

  @Override
  protected void run(ClientFactory cluster, Output out) {
    try (Admin admin = cluster.admin();
        Producer<byte[], byte[]> producer = execute ? cluster.producer(PRODUCER_SETTINGS) : null) {
      Redrive redrive =
          Redriver.run(
              admin,
              group,
              compacted,
              Set.copyOf(trusted),
              cluster::consumer,
              Optional.ofNullable(producer));
      out.show(redrive, () -> print(cluster, out, redrive));
      if (!redrive.stops().isEmpty()) {
        throw new AdminException(
            redrive.stops().stream()
                .map(it -> stopMessage(cluster, redrive, it))
                .collect(Collectors.joining("\n")));
      }
    }
  }

  /**
   * Returns the error message for a dead letter at which the redrive stopped. The command to skip
   * it is suggested only with {@code --execute}, because after a preview it would also skip the
   * earlier, unsent dead letters.
   */
  private String stopMessage(ClientFactory cluster, Redrive redrive, Redrive.Unsent at) {
    return "The redrive of %s stops at offset %s. %s%s"
        .formatted(
            at.id(),
            at.offset(),
            at.reason(),
            execute
                ? " To skip this dead letter: "
                    + cluster.withConnectionOptions(
                        Redrive.resumeAt(redrive.progressGroup(), at.id(), at.offset() + 1))
                : "");
  }

  private static void printRewinds(ClientFactory cluster, Output out, Redrive redrive) {
    out.line("The next run passes over them. To try them again, and repeat those after them:");
    Map<TopicPartition, Long> firsts = new LinkedHashMap<>();
    redrive.firstSkipped().forEach(each -> firsts.putIfAbsent(each.id(), each.offset()));
    firsts.forEach((id, offset) ->
        out.line(
            "  "
                + cluster.withConnectionOptions(
                    Redrive.resumeAt(redrive.progressGroup(), id, offset))));
  }

  private void print(ClientFactory cluster, Output out, Redrive redrive) {
    if (redrive.records() + redrive.skipped() == 0 && redrive.stops().isEmpty()) {
      out.line("%s has no new dead letters of %s.".formatted(redrive.deadLetterTopic(), group));
      return;
    }
    if (redrive.records() > 0) {
      Table table = new Table("TOPIC", ">PARTITION", ">RECORDS");
      redrive
          .partitions()
          .forEach(
              it -> table.add(it.id().topic(), it.id().partition(), Amounts.count(it.records())));
      out.line(table);
      out.line("The records get new offsets, so other groups of these topics see them again too.");
    }
    if (redrive.unchecked() > 0) {
      out.line(
          ("%s not checked for an aborted transaction: the dead letter has no such header, and the"
                  + " source record is gone or needs Read.")
              .formatted(
                  Amounts.count(redrive.unchecked(), "record")
                      + (redrive.unchecked() == 1 ? " is" : " are")));
    }
    if (redrive.skipped() > 0) {
      out.line(Amounts.count(redrive.skipped(), "dead letter") + " cannot be restored:");
      for (Redrive.Unsent each : redrive.firstSkipped()) {
        out.line("  %s, offset %s: %s".formatted(each.id(), each.offset(), each.reason()));
      }
      if (redrive.skipped() > redrive.firstSkipped().size()) {
        out.line(
            "  and %s more."
                .formatted(Amounts.count(redrive.skipped() - redrive.firstSkipped().size())));
      }
      if (execute) {
        printRewinds(cluster, out, redrive);
      }
    }
    out.line(
        execute
            ? "Sent %s back from %s."
                .formatted(Amounts.count(redrive.records(), "record"), redrive.deadLetterTopic())
            : "Nothing is changed yet. Do it with --execute.");
  }
}
