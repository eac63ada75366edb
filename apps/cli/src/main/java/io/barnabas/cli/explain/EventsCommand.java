package io.barnabas.cli.explain;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.events.EventFeed;
import io.barnabas.admin.events.EventFilter;
import io.barnabas.admin.events.EventList;
import io.barnabas.admin.events.EventSubject;
import io.barnabas.admin.explain.Unknown;
import io.barnabas.admin.units.Durations;
import io.barnabas.admin.units.Times;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.text.Output;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "events",
    description = "Show each change of a leader, an ISR, a node or a group, with its cause.")
public final class EventsCommand extends ClientCommand {
  private static final long PAUSE_MS = 500;

  @Option(
      names = "--only",
      paramLabel = "SUBJECT",
      description = "Only events about nodes, partitions or groups.")
  private @Nullable EventSubject subject;

  @Option(names = "--topic", paramLabel = "TOPIC", description = "Only this topic's events.")
  private @Nullable String topic;

  @Option(
      names = "--partition",
      paramLabel = "N",
      description = "With --topic, only this partition's events.")
  private @Nullable Integer partition;

  @Option(
      names = "--node",
      paramLabel = "NODE",
      description = "Only the events that changed this node or its replicas, or that it caused.")
  private @Nullable Integer node;

  @Option(names = "--group", paramLabel = "GROUP", description = "Only this group's events.")
  private @Nullable String group;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description =
          "Only events since this time, such as 2026-11-21T13:00:00Z, or 1h30m for"
              + " that long ago.")
  private @Nullable String since;

  @Option(names = "--until", paramLabel = "TIME", description = "Only events before this time.")
  private @Nullable String until;

  @Option(
      names = {"-n", "--max"},
      paramLabel = "COUNT",
      description =
          "How many of the latest events, up to "
              + EventFeed.MAX_LIMIT
              + ". Default: "
              + EventFeed.DEFAULT_LIMIT
              + ".")
  private int limit = EventFeed.DEFAULT_LIMIT;

  @Option(
      names = {"-f", "--follow"},
      description = "Keep printing new events until Ctrl-C.")
  private boolean follows;

  /**
   * The gaps in the event history that the last poll found. They are remembered so that {@code
   * --follow} warns of each gap once, not on every poll.
   */
  private List<Unknown> reported = List.of();

  @Override
  protected boolean waitsForInput() {
    return follows;
  }

  @Override
  protected void run(ClientFactory cluster, Output out) {
    if (follows && until != null) {
      throw new InvalidArgumentException("The options --follow and --until exclude each other.");
    }
    EventFilter filter =
        new EventFilter(
            Optional.ofNullable(subject),
            Optional.ofNullable(topic),
            number(partition),
            number(node),
            Optional.ofNullable(group),
            time(since),
            time(until));
    try (Reports reports = cluster.reports()) {
      EventFeed feed = new EventFeed(reports, filter);
      EventList list = feed.latest(limit);
      if (list.more()) {
        out.warn("Earlier events are left out. Use --max or --until to see them.");
      } else if (list.events().isEmpty() && !follows && !out.isJson()) {
        out.line("There are no such events.");
      }
      print(list, out);
      while (follows && out.flush()) {
        if (!list.more()) {
          Blocking.sleep(PAUSE_MS);
        }
        list = feed.next();
        print(list, out);
      }
    }
  }

  private void print(EventList list, Output out) {
    list.events().forEach(event -> out.show(event, ExplanationText.line(event)));
    out.flush();
    list.unknowns().stream()
        .filter(unknown -> !reported.contains(unknown))
        .forEach(unknown -> out.warn(unknown.text()));
    reported = list.unknowns();
  }

  private static OptionalInt number(@Nullable Integer value) {
    return value == null ? OptionalInt.empty() : OptionalInt.of(value);
  }

  private static OptionalLong time(@Nullable String text) {
    if (text == null) {
      return OptionalLong.empty();
    }
    return OptionalLong.of(
        Times.parseMs(text)
            .or(() ->
                Durations.tryParse(text).map(age -> Math.max(0, Times.nowMs() - age.toMillis())))
            .orElseThrow(() ->
                new InvalidArgumentException(
                    "'%s' is not a time such as 2026-11-21T13:00:00Z, or a duration. %s"
                        .formatted(text, Durations.UNITS))));
  }
}
