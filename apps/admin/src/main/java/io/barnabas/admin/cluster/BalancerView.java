package io.barnabas.admin.cluster;

import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.balancer.moves.CopyProgress;
import io.barnabas.reports.balancer.BalancerQuery;
import io.barnabas.reports.balancer.BalancerReport;
import io.barnabas.reports.balancer.BalancerReport.Absence;
import io.barnabas.reports.balancer.BalancerReport.Maintenance;
import io.barnabas.reports.balancer.BalancerReport.Reason;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * The state of the balancer and the progress of its moves; see also {@link BalancerReport.State}.
 *
 * @param leftBytes what the running and the queued moves have still to copy
 * @param leftMs the remaining time at the present rate; empty if nothing is being copied
 * @param selected the number of moves that the query selects, on all pages
 * @param moves the running moves first, then the queued ones in queue order
 */
public record BalancerView(
    long timeMs,
    String mode,
    boolean isPaused,
    Optional<Reason> stall,
    Optional<BalancerReport.Wait> waiting,
    List<Maintenance> maintenance,
    List<Integer> filling,
    List<Absence> absent,
    Optional<BalancerReport.VoterReplacement> voterReplacement,
    int running,
    int queued,
    long leftBytes,
    OptionalLong leftMs,
    @Json.Ignore int selected,
    List<Move> moves) {
  /**
   * A running or queued move.
   *
   * @param isRequested whether an operator has asked for it
   * @param startedMs empty while it is queued
   * @param bytes what it copies in all
   */
  public record Move(
      String topic,
      int partition,
      List<Integer> from,
      List<Integer> to,
      Reason reason,
      boolean isRequested,
      OptionalLong startedMs,
      long bytes,
      long copiedBytes,
      OptionalLong leftMs) {
    public TopicPartition id() {
      return new TopicPartition(topic, partition);
    }

    public boolean isRunning() {
      return startedMs.isPresent();
    }
  }

  /**
   * Reads the balancer's state and one page of its moves from all brokers.
   *
   * @return empty if the cluster has no balancer, as before an upgrade or with Apache Kafka
   * @throws RuntimeException if no broker responds or all refuse; see {@link
   *     Responses#firstOrThrow}
   */
  public static Optional<BalancerView> read(Reports reports, BalancerQuery query) {
    Responses<BalancerReport> responses = reports.askAll(query);
    if (responses.byNode().isEmpty()
        && responses.missing().stream().anyMatch(it -> it.reason() == MissingNode.Reason.TOO_OLD)) {
      return Optional.empty();
    }
    BalancerReport _ = responses.firstOrThrow();
    return of(responses.byNode());
  }

  /**
   * Reads the balancer's state with all pages of its moves. Returns empty if the cluster has no
   * balancer.
   */
  public static Optional<BalancerView> readAll(Reports reports) {
    Optional<BalancerView> page = read(reports, BalancerQuery.page(0, BalancerQuery.MAX_LIMIT));
    Map<TopicPartition, Move> all = new LinkedHashMap<>();
    for (int from = 0; page.isPresent(); ) {
      BalancerView view = page.get();
      view.moves().forEach(move -> all.put(move.id(), move));
      from += view.moves().size();
      if (view.moves().isEmpty() || from >= view.selected()) {
        return Optional.of(
            view.withAbsencesAndMoves(view.absent(), all.size(), List.copyOf(all.values())));
      }
      page = read(reports, BalancerQuery.page(from, BalancerQuery.MAX_LIMIT));
    }
    return page;
  }

  /**
   * Returns a copy without a scheduled replacement time for these absent nodes. The brokers predict
   * one, but the active controller will not replace these nodes.
   */
  BalancerView withoutReplacementOf(List<Integer> nodes) {
    List<Absence> corrected =
        absent.stream()
            .map(it ->
                nodes.contains(it.node())
                    ? new Absence(it.node(), it.replicas(), OptionalLong.empty())
                    : it)
            .toList();
    return withAbsencesAndMoves(corrected, selected, moves);
  }

  private BalancerView withAbsencesAndMoves(List<Absence> away, int count, List<Move> all) {
    return new BalancerView(
        timeMs,
        mode,
        isPaused,
        stall,
        waiting,
        maintenance,
        filling,
        away,
        voterReplacement,
        running,
        queued,
        leftBytes,
        leftMs,
        count,
        all);
  }

  /**
   * Merges the brokers' reports: the balancer's state comes from the newest metadata, and each
   * replica's size from its own broker. Returns empty if there is no balancer.
   */
  public static Optional<BalancerView> of(Map<Integer, BalancerReport> byNode) {
    return byNode.values().stream()
        .max(Comparator.comparingLong(BalancerReport::metadataVersion))
        .flatMap(newest -> newest.state().map(state -> of(newest, state, byNode)));
  }

  private static BalancerView of(
      BalancerReport newest, BalancerReport.State state, Map<Integer, BalancerReport> byNode) {
    Map<TopicPartition, Map<Integer, Long>> sizes = new HashMap<>();
    long copied = 0;
    long rate = 0;
    for (Map.Entry<Integer, BalancerReport> node : byNode.entrySet()) {
      copied += node.getValue().copies().copiedBytes();
      rate += node.getValue().copies().bytesPerSecond();
      for (BalancerReport.Move move : node.getValue().moves()) {
        if (move.localBytes() > 0) {
          sizes
              .computeIfAbsent(id(move), _ -> new HashMap<>())
              .put(node.getKey(), move.localBytes());
        }
      }
    }
    List<Move> moves = new ArrayList<>();
    for (BalancerReport.Move move : newest.moves()) {
      moves.add(move(move, sizes.getOrDefault(id(move), Map.of()), newest.timeMs()));
    }
    long left = Math.max(0, state.plannedBytes() - copied);
    return new BalancerView(
        newest.timeMs(),
        state.mode(),
        state.isPaused(),
        state.stall(),
        state.waiting(),
        state.maintenance(),
        state.filling(),
        state.absent(),
        state.voterReplacement(),
        state.running(),
        state.queued(),
        left,
        state.stall().isPresent() || (state.isPaused() && state.queued() > 0)
            ? OptionalLong.empty()
            : leftMs(left, rate),
        newest.selected(),
        moves);
  }

  private static TopicPartition id(BalancerReport.Move move) {
    return new TopicPartition(move.topic(), move.partition());
  }

  /**
   * Computes the progress of a move from its replicas' sizes by node. The largest existing replica
   * estimates the final size of a new one.
   */
  private static Move move(BalancerReport.Move move, Map<Integer, Long> sizes, long nowMs) {
    List<Integer> added = move.to().stream().filter(id -> !move.from().contains(id)).toList();
    long whole = move.from().stream().mapToLong(id -> sizes.getOrDefault(id, 0L)).max().orElse(0);
    long bytes = whole > 0 ? whole * added.size() : move.plannedBytes();
    long copied = Math.min(bytes, added.stream().mapToLong(id -> sizes.getOrDefault(id, 0L)).sum());
    long rate = CopyProgress.rate(copied, nowMs - move.startedMs().orElse(nowMs));
    if (move.throttleBytesPerSecond() > 0) {
      rate = Math.min(rate, move.throttleBytesPerSecond());
    }
    return new Move(
        move.topic(),
        move.partition(),
        move.from(),
        move.to(),
        move.reason(),
        move.isRequested(),
        move.startedMs(),
        bytes,
        copied,
        leftMs(bytes - copied, rate));
  }

  private static OptionalLong leftMs(long leftBytes, long bytesPerSecond) {
    return bytesPerSecond > 0
        ? OptionalLong.of(1_000 * Math.ceilDiv(leftBytes, bytesPerSecond))
        : OptionalLong.empty();
  }

  public boolean hasMoves() {
    return running + queued > 0;
  }

  public Optional<Maintenance> maintenanceOf(int node) {
    return maintenance.stream().filter(each -> each.node() == node).findFirst();
  }
}
