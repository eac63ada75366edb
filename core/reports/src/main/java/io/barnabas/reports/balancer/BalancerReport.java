package io.barnabas.reports.balancer;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The balancer, as one node's metadata shows it.
 *
 * @param metadataVersion of two nodes, that with the higher one has the newer metadata
 * @param state empty while the cluster's {@code barnabas.version} is too low for a balancer
 * @param copies the copies that this node receives
 * @param selected the moves that the query selects, on all pages
 * @param watched without the partitions that do not exist, or that the caller may not describe
 */
public record BalancerReport(
    long timeMs,
    long metadataVersion,
    Optional<State> state,
    Copies copies,
    int selected,
    List<Move> moves,
    List<Watched> watched) {
  /**
   * What holds for the whole cluster.
   *
   * @param mode the value of {@code balancer.mode}
   * @param stall why the balancer does not do what is left to do
   * @param waiting the work that it puts off
   * @param filling the brokers that are new, or have had their replicas replaced
   * @param absent the registered brokers that are fenced, and former brokers with replicas
   * @param plannedBytes what the running and the queued moves were expected to copy
   */
  public record State(
      String mode,
      boolean isPaused,
      Optional<Reason> stall,
      Optional<Wait> waiting,
      List<Maintenance> maintenance,
      List<Integer> filling,
      List<Absence> absent,
      Optional<VoterReplacement> voterReplacement,
      int running,
      int queued,
      long plannedBytes) {}

  /**
   * The cause of a move or a stall.
   *
   * @param cause a name such as BROKER_LOST. Newer releases may add names
   * @param node the node that the cause is about
   * @param text a clause that follows "because"
   */
  public record Reason(String cause, OptionalInt node, String text) {}

  /**
   * Work that the balancer puts off.
   *
   * @param work a clause that follows "waits to"
   * @param untilMs about when it begins, if nothing changes; empty if time alone does not end the
   *     wait
   */
  public record Wait(String work, Reason reason, OptionalLong untilMs) {}

  /**
   * A node in maintenance.
   *
   * @param leads the number of partitions that it still leads, because no other replica can
   * @param examples the names of the first of these
   */
  public record Maintenance(int node, int leads, List<String> examples) {}

  /**
   * A broker that is away.
   *
   * @param replaceAtMs about when the balancer begins to replace its replicas; empty if its mode, a
   *     hold, a maintenance or the lack of other brokers prevents that
   */
  public record Absence(int node, int replicas, OptionalLong replaceAtMs) {}

  /** A lost voter, and the controller that takes its place. */
  public record VoterReplacement(int lost, int chosen) {}

  /** What one node has of the copies that are running, and how fast it gets more. */
  public record Copies(long copiedBytes, long bytesPerSecond) {}

  /**
   * A running or queued move.
   *
   * @param isRequested whether an operator has asked for it
   * @param startedMs empty while it is queued
   * @param plannedBytes what it was expected to copy
   * @param throttleBytesPerSecond of each broker; 0 for none
   * @param localBytes the size of this node's replica; 0 if it has none
   */
  public record Move(
      String topic,
      int partition,
      List<Integer> from,
      List<Integer> to,
      Reason reason,
      boolean isRequested,
      OptionalLong startedMs,
      long plannedBytes,
      long throttleBytesPerSecond,
      long localBytes) {}

  /**
   * A partition that a command waits for.
   *
   * @param isMoving whether it has a move, running or queued, or any other reassignment
   * @param overruledMs when an operator last cancelled its move, or reassigned it by hand
   */
  public record Watched(
      String topic,
      int partition,
      List<Integer> replicas,
      boolean isMoving,
      OptionalLong overruledMs) {}
}
