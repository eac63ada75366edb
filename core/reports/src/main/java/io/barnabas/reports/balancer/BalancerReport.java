package io.barnabas.reports.balancer;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The state of the balancer, according to one node's metadata.
 *
 * @param metadataVersion the version of that metadata; a higher version is newer
 * @param state empty while the cluster's {@code barnabas.version} is too low for a balancer
 * @param copies the progress of the copies that this node receives
 * @param selected the number of moves that the query selects, on all pages
 * @param watched the watched partitions, without those that do not exist or that the caller may not
 *     describe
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
   * The cluster-wide state of the balancer.
   *
   * @param mode the value of {@code balancer.mode}
   * @param stall why the balancer is not doing its remaining work
   * @param waiting the work that it is postponing
   * @param filling the brokers that are to get their share of replicas, because they are new or
   *     their replicas were replaced
   * @param absent the registered brokers that are fenced, and former brokers that still have
   *     replicas
   * @param plannedBytes how much the running and the queued moves were expected to copy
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
   * Work that the balancer is postponing, and why.
   *
   * @param work a clause that follows "waits to"
   * @param untilMs roughly when the work begins if nothing changes; empty if time alone does not
   *     end the wait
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
   * A broker that is fenced or unregistered, with the number of its replicas.
   *
   * @param replaceAtMs roughly when the balancer begins to replace its replicas; empty if the
   *     balancer's mode, a hold, maintenance or the lack of other brokers prevents that
   */
  public record Absence(int node, int replicas, OptionalLong replaceAtMs) {}

  /** A lost voter, and the controller that takes its place. */
  public record VoterReplacement(int lost, int chosen) {}

  /**
   * How many bytes one node has received so far for the running moves, and its current copy rate.
   */
  public record Copies(long copiedBytes, long bytesPerSecond) {}

  /**
   * A running or queued move of a partition's replicas.
   *
   * @param isRequested whether an operator has requested it
   * @param startedMs when it started; empty while it is queued
   * @param plannedBytes how much it was expected to copy
   * @param throttleBytesPerSecond the rate limit of each broker; 0 for none
   * @param localBytes the size of the reporting node's replica; 0 if it has none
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
   * The state of a partition whose move a command-line command is waiting for.
   *
   * @param isMoving whether it has a running or queued move, or any other reassignment
   * @param overruledMs when an operator last cancelled its move, or reassigned it manually
   */
  public record Watched(
      String topic,
      int partition,
      List<Integer> replicas,
      boolean isMoving,
      OptionalLong overruledMs) {}
}
