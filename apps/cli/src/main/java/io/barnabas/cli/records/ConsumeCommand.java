package io.barnabas.cli.records;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.records.RecordFilter;
import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.topics.LogPosition;
import io.barnabas.admin.transactions.BlockingTransactions;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Progress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "consume",
    description = {
      "Print the records of a topic, one per line, and stop at the end.",
      "Without --group the command commits no offsets and affects no other consumer.",
      "With --key, --header, --contains, --field or --until it says on standard error how much"
          + " it has scanned."
    })
public final class ConsumeCommand extends ClientCommand {
  private static final Duration POLL_LIMIT = Duration.ofMillis(200);

  @Parameters(paramLabel = "TOPIC", description = "The topic.")
  private String topic = "";

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      description = "Only this partition. May be repeated.")
  private List<Integer> partitions = new ArrayList<>();

  @Option(
      names = {"-g", "--group"},
      paramLabel = "NAME",
      description = {
        "Read as a member of this consumer group. Skips the records that the group has"
            + " read, and commits the printed records.",
        "Then --from applies only to partitions without a committed offset."
      })
  private @Nullable String group;

  @Option(
      names = "--share",
      description = {
        "Treat --group as a share group: acknowledge each printed record, and stop"
            + " when the group has processed all records that the topic has now."
      })
  private boolean share;

  @Option(
      names = "--ack",
      paramLabel = "HOW",
      description = {
        "With --share: accept, release or reject the records. Default: accept.",
        "A release uses up one of a record's delivery attempts, so with release the"
            + " command stops after the first fetch that returns records."
      })
  private QueueWorker.@Nullable Ack ack;

  @Option(
      names = "--from",
      paramLabel = "WHERE",
      description = {
        "Where to begin: beginning, end, an offset, -N for the last N records of each partition,",
        "a time such as 2026-11-21T13:00:00Z or @1795266000000, or a duration such as 1h30m or 7d"
            + " for that long ago. Default: beginning."
      })
  private @Nullable String from;

  @Option(names = "--from-beginning", description = "The same as --from beginning.")
  private boolean fromBeginning;

  @Option(
      names = "--until",
      paramLabel = "WHERE",
      description =
          "Stop before this offset or time in each partition. Written as for --from. Default: end.")
  private @Nullable String until;

  @Mixin private FilterOptions filters = new FilterOptions();

  @Mixin private DecodeOptions formats = new DecodeOptions();

  @Option(
      names = {"-n", "--max"},
      paramLabel = "N",
      description = "Stop after this many records.")
  private long max = Long.MAX_VALUE;

  @Option(
      names = {"-f", "--follow"},
      description = "Do not stop at the end, but wait for more.")
  private boolean follow;

  @Option(
      names = {"-k", "--keys"},
      description = "Print keys.")
  private boolean keys;

  @Option(names = "--headers", description = "Print headers.")
  private boolean headers;

  @Option(names = "--timestamps", description = "Print timestamps.")
  private boolean timestamps;

  @Option(names = "--offsets", description = "Print partitions and offsets.")
  private boolean offsets;

  @Option(
      names = "--committed",
      description = "Skip the records of open and aborted transactions (read_committed).")
  private boolean committed;

  @Override
  protected boolean waitsForInput() {
    return true;
  }

  @Override
  protected void run(ClientFactory cluster, Output out) {
    DecodeWarnings warnings = new DecodeWarnings(out, formats.choosesValueFormat());
    try (ConsumerShutdown shutdown = new ConsumerShutdown();
        Reports reports = cluster.reportsWithoutBrokerCheck()) {
      RecordPrinter printer =
          new RecordPrinter(
              offsets,
              timestamps,
              headers,
              keys,
              formats.decoder(reports),
              warnings,
              group != null,
              out);
      if (share || ack != null) {
        queueWorker().run(cluster, printer, shutdown);
      } else {
        consume(cluster, printer, out, shutdown);
      }
    }
    warnings.printUndecodedTotal();
  }

  private void consume(
      ClientFactory cluster, RecordPrinter printer, Output out, ConsumerShutdown shutdown) {
    LogPosition start = from == null ? new LogPosition.Beginning() : LogPosition.parse(from);
    if (fromBeginning && !(start instanceof LogPosition.Beginning)) {
      throw new InvalidArgumentException(
          "Say where to begin either with --from or --from-beginning.");
    }
    LogPosition stop = until == null ? new LogPosition.End() : LogPosition.parse(until);
    RecordFilter filter = filters.filter();
    refuseConflicts(filter);
    Map<String, String> settings = settings();
    if (group != null) {
      settings.putAll(groupSettings(group, start));
    }
    Search search = new Search(filter, Progress.unlessOutputIsTerminal());
    Consumer<byte[], byte[]> consumer = cluster.consumer(settings);
    try {
      List<TopicPartition> wanted = partitions(consumer);
      Map<TopicPartition, Long> ends = new HashMap<>();
      if (committed) {
        try (Admin admin = cluster.admin()) {
          BlockingTransactions.describe(admin, LedPartitions.find(admin, Set.copyOf(wanted)))
              .forEach(out::warn);
        }
      }
      for (LogPosition position : List.of(start, stop)) {
        if (position instanceof LogPosition.Offset) {
          position.refuseIfMeantAsTime(consumer.endOffsets(wanted).values());
        }
      }
      if (group == null) {
        consumer.assign(wanted);
        Map<TopicPartition, Long> logEnds = consumer.endOffsets(wanted);
        seek(consumer, start, logEnds);
        ends.putAll(offsets(consumer, stop, logEnds));
      } else {
        consumer.subscribe(List.of(topic), new AssignedEnds(consumer, stop, ends));
      }
      print(consumer, ends, printer, search, shutdown);
    } catch (OffsetOutOfRangeException e) {
      throw new AdminException(
          "There is no such offset: " + e.offsetOutOfRangePartitions() + ".", e);
    } finally {
      search.end();
      consumer.close(CloseOptions.timeout(ClientFactory.closeTimeout()));
    }
    if (until != null || !filter.isEmpty()) {
      search.report(out);
    }
    Optional<String> outage = printer.decoder().outage();
    if (!filter.isEmpty() && outage.isPresent()) {
      throw new AdminException("The search may have missed records. " + outage.get());
    }
  }

  private QueueWorker queueWorker() {
    refuseConflicts(filters.filter());
    if (!share || group == null) {
      throw new InvalidArgumentException("Name the share group with --group NAME --share.");
    }
    if (from != null || fromBeginning || until != null || committed || !partitions.isEmpty()) {
      throw new InvalidArgumentException(
          "A share group chooses its records itself: leave out --from, --until, --partition and"
              + " --committed. See 'barnabas groups reset --help', and the group settings"
              + " share.auto.offset.reset and share.isolation.level.");
    }
    return new QueueWorker(group, topic, ack == null ? QueueWorker.Ack.accept : ack, max, follow);
  }

  private void refuseConflicts(RecordFilter filter) {
    if (until != null && follow) {
      throw new InvalidArgumentException("Either stop with --until, or wait with --follow.");
    }
    if (group != null && !filter.isEmpty()) {
      throw new InvalidArgumentException(
          "Search without --group: the group would skip the records that do not match.");
    }
  }

  private Map<String, String> settings() {
    Map<String, String> settings = new HashMap<>();
    settings.put("auto.offset.reset", "none");
    settings.put("enable.auto.commit", "false");
    settings.put("allow.auto.create.topics", "false");
    settings.put("isolation.level", committed ? "read_committed" : "read_uncommitted");
    settings.put("max.poll.records", "5000");
    return settings;
  }

  /**
   * Returns the consumer settings for reading in a group. The start position becomes {@code
   * auto.offset.reset}, so it applies only to partitions without a committed offset.
   */
  private Map<String, String> groupSettings(String name, LogPosition start) {
    String otherwise =
        switch (start) {
          case LogPosition.Beginning() -> "earliest";
          case LogPosition.End() -> "latest";
          case LogPosition.Since(Duration age) -> "by_duration:" + age;
          default -> "";
        };
    if (otherwise.isEmpty() || !partitions.isEmpty()) {
      throw new InvalidArgumentException(
          "With --group, --from is beginning, end or a duration, and the group chooses the"
              + " partitions. To have it read elsewhere, see 'barnabas groups reset --help'.");
    }
    return Map.of("group.id", name, "auto.offset.reset", otherwise);
  }

  /**
   * A rebalance listener that maintains the offset at which to stop reading, for each partition
   * assigned to this consumer.
   */
  private record AssignedEnds(
      Consumer<byte[], byte[]> consumer, LogPosition stop, Map<TopicPartition, Long> ends)
      implements ConsumerRebalanceListener {
    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> given) {
      ends.putAll(offsets(consumer, stop, consumer.endOffsets(given)));
      // Commit the starting positions. Otherwise a group that begins at the log end would begin at
      // the new log end next time, and miss the records in between.
      Map<TopicPartition, OffsetAndMetadata> starts = new HashMap<>();
      given.forEach(id -> starts.put(id, new OffsetAndMetadata(consumer.position(id))));
      consumer.commitSync(starts);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> taken) {
      ends.keySet().removeAll(taken);
    }
  }

  private List<TopicPartition> partitions(Consumer<byte[], byte[]> consumer) {
    List<Integer> there =
        consumer.partitionsFor(topic).stream().map(PartitionInfo::partition).sorted().toList();
    if (there.isEmpty()) {
      throw new AdminException("There is no topic " + topic + ".");
    }
    for (int partition : partitions) {
      if (!there.contains(partition)) {
        throw new AdminException("%s has no partition %s.".formatted(topic, partition));
      }
    }
    return (partitions.isEmpty() ? there : partitions)
        .stream().distinct().map(partition -> new TopicPartition(topic, partition)).toList();
  }

  private static void seek(
      Consumer<byte[], byte[]> consumer, LogPosition from, Map<TopicPartition, Long> ends) {
    if (from instanceof LogPosition.Beginning) {
      // This looks the offset up only at the first fetch, so that retention has less time to delete
      // it.
      consumer.seekToBeginning(ends.keySet());
      return;
    }
    Map<TopicPartition, Long> offsets = offsets(consumer, from, ends);
    // Partitions hold different offsets. It is enough if one partition has this offset.
    if (from instanceof LogPosition.Offset(long offset) && !offsets.containsValue(offset)) {
      Map<TopicPartition, Long> starts = consumer.beginningOffsets(ends.keySet());
      throw new AdminException(
          "There is no such offset: the records are %s."
              .formatted(
                  ends.keySet().stream()
                      .map(id -> "%s: %s to %s".formatted(id, end(starts, id), end(ends, id) - 1))
                      .collect(Collectors.joining(", "))));
    }
    offsets.forEach(consumer::seek);
  }

  /**
   * Resolves a position to an offset in each partition, clamped between the log start offset and
   * the given end offset.
   */
  private static Map<TopicPartition, Long> offsets(
      Consumer<byte[], byte[]> consumer, LogPosition where, Map<TopicPartition, Long> ends) {
    if (where instanceof LogPosition.End) {
      return ends;
    }
    Map<TopicPartition, Long> times = new HashMap<>();
    where
        .time(System.currentTimeMillis())
        .ifPresent(millis -> ends.keySet().forEach(id -> times.put(id, millis)));
    Map<TopicPartition, OffsetAndTimestamp> found = consumer.offsetsForTimes(times);
    Map<TopicPartition, Long> offsets = new HashMap<>(consumer.beginningOffsets(ends.keySet()));
    offsets.replaceAll((id, start) -> {
      OffsetAndTimestamp first = found.get(id);
      return where.offset(start, end(ends, id), first == null ? -1 : first.offset());
    });
    return offsets;
  }

  private static long end(Map<TopicPartition, Long> ends, TopicPartition id) {
    return Objects.requireNonNull(ends.get(id));
  }

  private void print(
      Consumer<byte[], byte[]> consumer,
      Map<TopicPartition, Long> ends,
      RecordPrinter printer,
      Search search,
      ConsumerShutdown shutdown) {
    while (!shutdown.isRequested()
        && search.matches() < max
        && (follow || !isAtEnd(consumer, ends))) {
      Map<TopicPartition, OffsetAndMetadata> printed = new HashMap<>();
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL_LIMIT)) {
        boolean isWanted = follow || record.offset() < end(ends, topicPartition(record));
        if (!isWanted) {
          consumer.pause(List.of(topicPartition(record)));
        } else if (search.matches() < max
            && printer.printIf(record, search::countAndMatch)
            && group != null) {
          printed.put(topicPartition(record), new OffsetAndMetadata(record.offset() + 1));
        }
      }
      if (!printer.out().flush()) {
        return;
      }
      if (!printed.isEmpty()) {
        consumer.commitSync(printed);
      }
    }
  }

  private static TopicPartition topicPartition(ConsumerRecord<byte[], byte[]> record) {
    return new TopicPartition(record.topic(), record.partition());
  }

  private static boolean isAtEnd(
      Consumer<byte[], byte[]> consumer, Map<TopicPartition, Long> ends) {
    // Without partitions a member waits until its group gives it some.
    return !ends.isEmpty()
        && ends.entrySet().stream()
            .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
  }
}
