package io.barnabas.balancer;

import io.barnabas.control.Controller;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.moves.Holds;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.quorum.QuorumStatus.Progress;
import io.barnabas.world.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Gives the vote of a voter that is lost for good to a controller that has none. It removes the old
 * voter first, which costs no tolerance and keeps within the limit of voters. Both nodes are marked
 * in the metadata before, so that a successor ends what was begun. For the balancer's thread.
 */
final class VoterReplacement {
  /** A member that has responded within this time is there. */
  private static final long RECENT_MS = 5_000;

  private final Clock clock;
  private final Controller controller;
  private final Decisions decisions;

  /** Since when each voter has been silent, by a clock that does not jump. */
  private final Map<Integer, Long> silentSinceNanos = new HashMap<>();

  VoterReplacement(Clock clock, Controller controller, Decisions decisions) {
    this.clock = clock;
    this.controller = controller;
    this.decisions = decisions;
  }

  /** Takes the next step, if one is due. */
  void check(BalancerSettings settings) {
    ClusterImage image = controller.image();
    QuorumStatus status = controller.quorumStatus();
    List<Integer> silent =
        status.voters().stream()
            .filter(voter -> !isThere(voter))
            .map(voter -> voter.member().nodeId())
            .filter(id -> id != image.activeController().id())
            .filter(id -> !image.balancer().has(Mark.Kind.MAINTENANCE, id))
            .toList();
    silentSinceNanos.keySet().retainAll(silent);
    silent.forEach(id -> silentSinceNanos.putIfAbsent(id, clock.nanoTime()));
    List<Integer> marked = image.balancer().marked(Mark.Kind.VOTER_LOST);
    // Absent brokers are no reason to wait: nothing is copied, and one lost of three is a third.
    boolean mayRemove =
        settings.mode() == BalancerSettings.Mode.ON
            && !image.balancer().isPaused()
            && !Holds.runsSeveralReleases(image);
    if (!marked.isEmpty()) {
      goOn(marked.getFirst(), image, status, mayRemove && silent.contains(marked.getFirst()));
    } else if (mayRemove) {
      Optional<Integer> lost = silent.stream().filter(id -> isLost(id, settings)).findFirst();
      Optional<QuorumMember> spare = spare(image, status);
      if (lost.isPresent() && spare.isPresent()) {
        mark(lost, Optional.of(spare.get().nodeId()));
      }
    }
  }

  private boolean isLost(int voter, BalancerSettings settings) {
    long now = clock.nanoTime();
    return now - silentSinceNanos.getOrDefault(voter, now)
        >= TimeUnit.MILLISECONDS.toNanos(settings.healAfterMs());
  }

  /** Until the old voter is removed, the replacement can be called off. */
  private void goOn(int lost, ClusterImage image, QuorumStatus status, boolean mayRemove) {
    List<Integer> chosen = image.balancer().marked(Mark.Kind.VOTER_CHOSEN);
    Optional<Progress> old = find(status.voters(), List.of(lost));
    Optional<QuorumMember> spare = spare(image, status);
    if (find(status.voters(), chosen).isPresent()
        || (old.isPresent() && (!mayRemove || spare.isEmpty()))) {
      mark(Optional.empty(), Optional.empty());
    } else if (old.isPresent()) {
      QuorumMember member = old.get().member();
      boolean _ =
          decisions.await(
              "remove a lost voter", controller.removeVoter(lost, member.directoryId()));
    } else if (spare.isPresent() && !chosen.contains(spare.get().nodeId())) {
      mark(Optional.of(lost), Optional.of(spare.get().nodeId()));
    } else if (spare.isPresent()) {
      boolean _ = decisions.await("add a voter", controller.addVoter(spare.get()));
    }
  }

  private static Optional<Progress> find(List<Progress> members, List<Integer> ids) {
    return members.stream().filter(each -> ids.contains(each.member().nodeId())).findFirst();
  }

  /** A running controller without a vote: the chosen one, or else the lowest id. */
  private Optional<QuorumMember> spare(ClusterImage image, QuorumStatus status) {
    return status.listeners().stream()
        .filter(this::isThere)
        .map(Progress::member)
        .filter(member -> isController(image, member.nodeId()))
        .filter(member -> find(status.voters(), List.of(member.nodeId())).isEmpty())
        .min(
            Comparator.comparing(
                    (QuorumMember each) ->
                        !image.balancer().has(Mark.Kind.VOTER_CHOSEN, each.nodeId()))
                .thenComparingInt(QuorumMember::nodeId));
  }

  /** A node keeps its registration as a controller when it restarts without that role. */
  private static boolean isController(ClusterImage image, int id) {
    MetadataRecord.ControllerImage registered = image.controllers().get(id);
    return registered != null
        && !image.balancer().has(Mark.Kind.MAINTENANCE, id)
        && image
            .broker(id)
            .map(broker -> broker.incarnation().equals(registered.incarnation()))
            .orElse(true);
  }

  private boolean isThere(Progress member) {
    return member.lastContactMs() >= 0
        && clock.wallTimeMillis() - member.lastContactMs() < RECENT_MS;
  }

  /** Sets both marks, or clears them. */
  private void mark(Optional<Integer> lost, Optional<Integer> chosen) {
    boolean _ =
        decisions.make(
            "note the replacement of a voter",
            (image, _) -> {
              List<MetadataRecord> records = new ArrayList<>();
              only(image, Mark.Kind.VOTER_LOST, lost, records);
              only(image, Mark.Kind.VOTER_CHOSEN, chosen, records);
              return new Decision<>(records, records.size());
            });
  }

  private static void only(
      ClusterImage image, Mark.Kind kind, Optional<Integer> node, List<MetadataRecord> records) {
    for (int other : image.balancer().marked(kind)) {
      image
          .balancer()
          .marking(new Mark(kind, other), node.equals(Optional.of(other)))
          .forEach(records::add);
    }
    node.ifPresent(id -> image.balancer().marking(new Mark(kind, id), true).forEach(records::add));
  }
}
