package io.barnabas.admin.records;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.records.ScanCursor.Range;
import io.barnabas.admin.records.ScanPage.Stop;
import io.barnabas.admin.records.ScanRequest.Order;
import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.topics.PartitionChoice;
import io.barnabas.admin.topics.Topics;
import io.barnabas.admin.transactions.BlockingTransactions;
import io.barnabas.admin.units.Amounts;
import java.io.Closeable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * Browses, searches and exports the records of a topic. It joins no group, and needs only the
 * operation Read on the topic. Not thread-safe.
 */
public final class RecordScanner implements Closeable {
  /**
   * The number of buffers that share a scan's memory: a fetch response, a codec's block, a record,
   * its headers, a copy as text, and the page.
   */
  private static final int BUFFERS = 6;

  /**
   * The smallest buffer size, chosen so that a batch of the default {@code max.message.bytes}
   * always fits.
   */
  private static final int MIN_BUFFER_BYTES = PartitionScan.MAX_FETCH_BYTES + (256 << 10);

  private static final int MAX_BUFFER_BYTES = 64 << 20;

  /** An export waits for a new leader, or for its quota, this many times in a row. */
  private static final int EXPORT_PAUSES = 40;

  private static final long EXPORT_PAUSE_MS = 250;
  private static final int SILENCE_LIMIT_MS = 1_000;
  private static final String NO_RESPONSE = "no leader responds";

  private final Admin admin;
  private final NodeClient client;
  private final int bufferBytes;
  private final RecordDecoder decoder;

  /**
   * Creates a scanner, which connects on first use.
   *
   * @param admin the admin client, which the caller closes
   * @param properties the configuration of an admin client
   * @param memoryBytes the maximum heap for records. It decides how large a batch may be
   */
  public RecordScanner(
      Admin admin, Properties properties, long memoryBytes, RecordDecoder decoder) {
    this.admin = admin;
    this.decoder = decoder;
    bufferBytes = Math.clamp(memoryBytes / BUFFERS, MIN_BUFFER_BYTES, MAX_BUFFER_BYTES);
    client = new NodeClient(properties, true, bufferBytes);
  }

  /**
   * Returns the next page of matching records. It scans until the page is full, a limit is reached,
   * or no offsets are left.
   *
   * @param cursor the cursor of the previous page; empty for the first
   * @throws AdminException if the topic is missing, or was recreated since the last page
   */
  public ScanPage page(ScanRequest request, Optional<String> cursor, PageLimits limits) {
    Optional<ScanCursor> last = cursor.map(ScanCursor::decode);
    TopicDescription topic = Topics.describe(admin, request.topic());
    last.ifPresent(it -> Topics.requireSame(topic, it.topicId()));
    Set<TopicPartition> chosen = choose(topic, request);
    Map<Integer, Range> known = last.isPresent() ? last.get().ranges() : Map.of();
    LedPartitions led = partitionsWithLeader(topic, chosen);
    SortedMap<Integer, Range> ranges = ScanRanges.read(led, request, chosen, known);

    PageBuffer page = new PageBuffer(limits, request.order() == Order.NEWEST_FIRST);
    ScanBudget budget = new ScanBudget(limits.scanBytes(), PageLimits.SCAN_MS);
    RangeReader.Context context = context(topic, request, budget);
    List<PartitionScan> scans = new ArrayList<>();
    ranges.forEach((number, range) ->
        scans.add(
            new PartitionScan(context, new TopicPartition(topic.name(), number), range, page)));
    int first = last.map(ScanCursor::nextPartition).orElse(0);
    int next = scanRoundRobin(scans, first, request.order(), budget);

    Scanned scanned = last.map(ScanCursor::scanned).orElse(Scanned.NOTHING);
    for (PartitionScan scan : scans) {
      scanned = scanned.plus(scan.scanned());
      ranges.put(scan.partition(), scan.range());
    }
    List<String> unavailable = describeUnavailablePartitions(topic, chosen, ranges.keySet(), scans);
    Stop stop = stopReason(scans, page, !unavailable.isEmpty());
    List<String> warnings = new ArrayList<>(unavailable);
    warnings.addAll(scanned.warnings());
    describeUndecodedRecords(scanned).ifPresent(warnings::add);
    long unvisited = scans.stream().filter(PartitionScan::isUnvisited).count();
    if (unvisited > 0 && page.hasOverflowed()) {
      warnings.add(
          "This page was full before %s had a turn: their records follow on later pages."
              .formatted(Amounts.count(unvisited, "partition")));
    }
    if (request.isolation() == IsolationLevel.READ_COMMITTED
        && (last.isEmpty() || stop == Stop.END)) {
      warnings.addAll(BlockingTransactions.describe(admin, led));
    }
    return new ScanPage(
        page.records(),
        stop,
        stop == Stop.END && request.order() != Order.FOLLOW
            ? Optional.empty()
            : Optional.of(new ScanCursor(topic.topicId(), scanned, next, ranges).encode()),
        scanned,
        ranges.values().stream().mapToLong(Range::offsets).sum(),
        scanned.notes(),
        warnings);
  }

  private Optional<String> describeUndecodedRecords(Scanned scanned) {
    return scanned.undecoded() == 0
        ? Optional.empty()
        : Optional.of(
            "Only the bytes of %s were searched, because decoding failed.%s"
                .formatted(
                    Amounts.count(scanned.undecoded(), "record"),
                    decoder.outage().map(it -> " " + it).orElse("")));
  }

  private static Set<TopicPartition> choose(TopicDescription topic, ScanRequest request) {
    Set<TopicPartition> chosen = new PartitionChoice(topic.name(), request.partitions()).of(topic);
    if (chosen.size() > ScanCursor.MAX_PARTITIONS) {
      throw new AdminException(
          "A scan takes at most %s: choose some."
              .formatted(Amounts.count(ScanCursor.MAX_PARTITIONS, "partition")));
    }
    return chosen;
  }

  private LedPartitions partitionsWithLeader(TopicDescription topic, Set<TopicPartition> chosen) {
    return LedPartitions.of(admin, List.of(topic)).only(chosen::contains);
  }

  private RangeReader.Context context(
      TopicDescription topic, ScanRequest request, ScanBudget budget) {
    TopicFetcher fetcher = new TopicFetcher(admin, client, topic, request.isolation());
    return new RangeReader.Context(fetcher, request.filter(), decoder, budget, bufferBytes);
  }

  /**
   * Advances the partitions' scans round-robin, beginning with partition {@code first}, until the
   * budget is spent or none can continue. Returns the partition that goes first on the next page.
   */
  private static int scanRoundRobin(
      List<PartitionScan> scans, int first, Order order, ScanBudget budget) {
    Deque<PartitionScan> turns = new ArrayDeque<>();
    scans.stream().filter(scan -> scan.partition() >= first).forEach(turns::add);
    scans.stream().filter(scan -> scan.partition() < first).forEach(turns::add);
    while (!turns.isEmpty() && !budget.isSpent()) {
      PartitionScan scan = turns.removeFirst();
      if (scan.canStep()) {
        if (order == Order.NEWEST_FIRST) {
          scan.stepBackward();
        } else {
          scan.stepForward();
        }
        turns.addLast(scan);
      }
    }
    return turns.isEmpty() ? 0 : turns.getFirst().partition();
  }

  private static Stop stopReason(
      List<PartitionScan> scans, PageBuffer page, boolean hasUnavailable) {
    if (scans.stream().anyMatch(PartitionScan::canStep)) {
      return Stop.SCAN_LIMIT;
    }
    if (page.hasOverflowed()) {
      return Stop.PAGE_FULL;
    }
    return hasUnavailable ? Stop.UNAVAILABLE : Stop.END;
  }

  /** One sentence for each reason why partitions cannot be read. */
  private List<String> describeUnavailablePartitions(
      TopicDescription topic,
      Set<TopicPartition> chosen,
      Set<Integer> withRange,
      List<PartitionScan> scans) {
    Map<Integer, String> reasons = new TreeMap<>();
    Map<Node, String> byLeader = new HashMap<>();
    for (TopicPartitionInfo each : topic.partitions()) {
      int number = each.partition();
      if (chosen.contains(new TopicPartition(topic.name(), number))
          && !withRange.contains(number)) {
        reasons.put(
            number,
            Topics.hasLeader(each)
                ? byLeader.computeIfAbsent(each.leader(), this::whySilent)
                : NO_RESPONSE);
      }
    }
    scans.forEach(scan -> scan.unavailable().ifPresent(it -> reasons.put(scan.partition(), it)));
    Map<String, List<Integer>> byReason = new TreeMap<>();
    reasons.forEach(
        (number, it) -> byReason.computeIfAbsent(it, _ -> new ArrayList<>()).add(number));
    return byReason.entrySet().stream()
        .map(each ->
            "%s cannot be read now: %s."
                .formatted(formatPartitions(each.getValue()), each.getKey()))
        .toList();
  }

  /**
   * Returns why a leader cannot be reached. It tries a connection, because the admin client does
   * not say for which node a handshake has failed.
   */
  private String whySilent(Node leader) {
    var _ = client.connect(List.of(leader), SILENCE_LIMIT_MS);
    return client
        .failedHandshake(leader)
        .map(it -> "node %s cannot be asked. %s".formatted(leader.id(), ErrorMessages.of(it)))
        .map(text -> text.replaceFirst("\\.$", ""))
        .orElse(NO_RESPONSE);
  }

  private static String formatPartitions(List<Integer> partitions) {
    return (partitions.size() == 1 ? "Partition " : "Partitions ")
        + Amounts.abbreviatedList(partitions);
  }

  /**
   * Passes all matching records, untruncated, to the consumer, one partition after the other and
   * oldest first.
   *
   * @throws AdminException as soon as the export would be incomplete
   */
  public void export(ScanRequest request, Consumer<RecordLine> lines) {
    TopicDescription topic = Topics.describe(admin, request.topic());
    Set<TopicPartition> chosen = choose(topic, request);
    SortedMap<Integer, Range> ranges =
        ScanRanges.read(partitionsWithLeader(topic, chosen), request, chosen, Map.of());
    if (ranges.size() < chosen.size()) {
      throw new AdminException(
          describeUnavailablePartitions(topic, chosen, ranges.keySet(), List.of()).getFirst());
    }
    ScanBudget endless = new ScanBudget(Long.MAX_VALUE, Long.MAX_VALUE);
    RangeReader.Context context = context(topic, request, endless);
    ranges.forEach((number, range) -> {
      TopicPartition id = new TopicPartition(topic.name(), number);
      export(context, id, new RangeReader(context, id, range.from(), range.to()), lines);
    });
  }

  private static void export(
      RangeReader.Context context,
      TopicPartition id,
      RangeReader reader,
      Consumer<RecordLine> lines) {
    int pauses = 0;
    while (!reader.isDone()) {
      Optional<String> unavailable =
          reader.read(
              PartitionScan.MAX_FETCH_BYTES,
              match -> {
                lines.accept(line(id, match));
                return true;
              });
      List<String> missed = reader.scanned().warnings();
      if (!missed.isEmpty()) {
        throw new AdminException("The export stops in %s. %s".formatted(id, missed.getFirst()));
      }
      Optional<String> outage = context.decoder().outage();
      if (outage.isPresent() && reader.scanned().undecoded() > 0) {
        throw new AdminException("The export stops in %s. %s".formatted(id, outage.get()));
      }
      pauses = unavailable.isEmpty() ? 0 : pauses + 1;
      if (pauses > EXPORT_PAUSES) {
        throw new AdminException("The export stops in %s: %s.".formatted(id, unavailable.get()));
      } else if (pauses > 0) {
        Blocking.sleep(EXPORT_PAUSE_MS);
        context.fetcher().refreshLeaders();
      }
    }
  }

  private static RecordLine line(TopicPartition id, RangeReader.Match match) {
    if (!match.record().isWhole()) {
      throw new AdminException(
          "The record at offset %s of %s is too large for a node's heap: export it with %s."
              .formatted(match.offset(), id, "'barnabas consume --json'"));
    }
    return RecordLine.of(match.record().kept(), match.record().key(), match.record().value());
  }

  @Override
  public void close() {
    client.close();
  }
}
