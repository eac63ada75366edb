package io.barnabas.balancer.voters;

import io.barnabas.balancer.control.BalancerSettings;
import io.barnabas.balancer.moves.HoldReasons;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.quorum.QuorumStatus.Progress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The voters and the spare controllers, as the active controller sees them at one time. Pure. */
public record VotersAndSpares(ClusterImage image, QuorumStatus status, long nowMs) {
  /** A quorum member counts as responsive if its last contact was within this time. */
  static final long RECENT_MS = 5_000;

  public List<QuorumMember> voters() {
    return status.voters().stream().map(Progress::member).toList();
  }

  Optional<QuorumMember> voter(int id) {
    return voters().stream().filter(member -> member.nodeId() == id).findFirst();
  }

  /** The voters that do not respond. */
  List<Integer> unresponsiveVoters() {
    return status.voters().stream()
        .filter(voter -> !isResponsive(voter))
        .map(voter -> voter.member().nodeId())
        .filter(id -> id != image.activeController().id())
        .toList();
  }

  /** The running controllers that are no voters and not in maintenance, by id. */
  List<QuorumMember> spares() {
    return status.listeners().stream()
        .filter(this::isResponsive)
        .map(Progress::member)
        .filter(member -> isController(member.nodeId()) && !isInMaintenance(member.nodeId()))
        .filter(member -> voter(member.nodeId()).isEmpty())
        .sorted(Comparator.comparingInt(QuorumMember::nodeId))
        .toList();
  }

  /**
   * Returns whether a node currently runs as a controller. Its registration is not enough, because
   * a node keeps that when it restarts without the role.
   */
  boolean isController(int id) {
    MetadataRecord.ControllerImage registered = image.controllers().get(id);
    return registered != null
        && image
            .broker(id)
            .map(broker -> broker.incarnation().equals(registered.incarnation()))
            .orElse(true);
  }

  boolean isInMaintenance(int id) {
    return image.balancer().has(Mark.Kind.MAINTENANCE, id);
  }

  /**
   * Returns whether the balancer may change the voters: it is on, is not paused, and no rolling
   * upgrade is under way. Absent brokers do not matter, because nothing is copied.
   */
  boolean mayChangeVoters(BalancerSettings settings) {
    return settings.mode() == BalancerSettings.Mode.ON
        && !image.balancer().isPaused()
        && !HoldReasons.runsSeveralReleases(image);
  }

  /**
   * Returns a node's rack, or empty if it has none or is not a broker, since only brokers register
   * a rack.
   */
  Optional<String> rack(int id) {
    return image.broker(id).flatMap(BrokerImage::rack);
  }

  /** The most voters that are known to be in one rack. */
  long maxVotersInOneRack() {
    return maxVotersInOneRack(voters().stream().map(QuorumMember::nodeId));
  }

  /**
   * Returns the largest number of voters that would be in one rack after one node joined the voters
   * and another left.
   */
  long maxVotersInOneRack(int joining, int leaving) {
    return maxVotersInOneRack(
        Stream.concat(voters().stream().map(QuorumMember::nodeId), Stream.of(joining))
            .distinct()
            .filter(id -> id != leaving));
  }

  private long maxVotersInOneRack(Stream<Integer> ids) {
    Map<String, Long> counts =
        ids.flatMap(id -> rack(id).stream())
            .collect(Collectors.groupingBy(rack -> rack, Collectors.counting()));
    return counts.values().stream().max(Long::compare).orElse(1L);
  }

  private boolean isResponsive(Progress member) {
    return member.lastContactMs() >= 0 && nowMs - member.lastContactMs() < RECENT_MS;
  }
}
