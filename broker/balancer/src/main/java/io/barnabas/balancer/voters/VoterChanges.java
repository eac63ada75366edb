package io.barnabas.balancer.voters;

import io.barnabas.balancer.control.CommandSubmitter;
import io.barnabas.control.Controller;
import io.barnabas.metadata.BalancerChange;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.quorum.QuorumMember;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Adds and removes voters, and stores the balancer's marks about them in the metadata. Below {@link
 * ReleaseLevels#BALANCER_MEMORY}, marks that the metadata cannot hold are kept in memory for this
 * controller's term. Used only by the balancer's thread.
 */
public final class VoterChanges {
  private final Controller controller;
  private final CommandSubmitter submitter;
  private final Set<Mark> unstored = new HashSet<>();

  public VoterChanges(Controller controller, CommandSubmitter submitter) {
    this.controller = controller;
    this.submitter = submitter;
  }

  /**
   * Adds a voter to the quorum and waits for the result. Returns false if the voter may not have
   * been added.
   */
  boolean add(QuorumMember member) {
    return submitter.await("add a voter", controller.addVoter(member));
  }

  boolean remove(QuorumMember member) {
    return submitter.await(
        "remove a voter", controller.removeVoter(member.nodeId(), member.directoryId()));
  }

  /** Returns the sorted IDs of the nodes that have a mark of this kind. */
  List<Integer> markedNodes(Mark.Kind kind) {
    return Stream.concat(controller.image().balancer().marks().stream(), unstored.stream())
        .filter(mark -> mark.kind() == kind)
        .map(Mark::node)
        .distinct()
        .sorted()
        .toList();
  }

  static BalancerChange mark(Mark.Kind kind, int node, boolean isSet) {
    return new BalancerChange.Marked(new Mark(kind, node), isSet);
  }

  /**
   * Stores changes of the marks about voters in one controller decision. Returns false if they may
   * not have been stored.
   */
  boolean storeMarks(List<BalancerChange> changes) {
    boolean hasMemory = ReleaseLevels.hasBalancerMemory(controller.image());
    List<MetadataRecord> records =
        changes.stream()
            .filter(change -> hasMemory || !change.needsBalancerMemoryLevel())
            .map(BalancerChange::record)
            .toList();
    if (!submitter.submitAndWait(
        "note a change of the voters", (_, _) -> new Decision<>(records, records.size()))) {
      return false;
    }
    for (BalancerChange change : changes) {
      if (change instanceof BalancerChange.Marked(Mark mark, boolean isSet)) {
        unstored.remove(mark);
        if (isSet && !hasMemory && change.needsBalancerMemoryLevel()) {
          unstored.add(mark);
        }
      }
    }
    return true;
  }
}
