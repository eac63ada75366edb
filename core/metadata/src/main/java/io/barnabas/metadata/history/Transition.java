package io.barnabas.metadata.history;

import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.RecordInput;
import io.barnabas.metadata.RecordOutput;
import java.util.List;

/**
 * A partition's state before and after one decision of the controller.
 *
 * @param unclean whether the partition got a leader that may lack acknowledged records
 */
public record Transition(State before, State after, boolean unclean) {
  /** The parts of a {@link PartitionImage} that the history keeps. */
  public record State(int leader, List<Integer> replicas, List<Integer> isr, List<Integer> elr) {
    static final State NOT_CREATED =
        new State(PartitionImage.NO_LEADER, List.of(), List.of(), List.of());

    public static State of(PartitionImage partition) {
      return new State(partition.leader(), partition.replicas(), partition.isr(), partition.elr());
    }

    boolean hasLeader() {
      return leader != PartitionImage.NO_LEADER;
    }

    private void write(RecordOutput out) {
      out.count(leader + 1);
      out.list(replicas, RecordOutput::count);
      out.list(isr, RecordOutput::count);
      out.list(elr, RecordOutput::count);
    }

    private static State read(RecordInput in) {
      return new State(
          in.count() - 1,
          in.list(RecordInput::count),
          in.list(RecordInput::count),
          in.list(RecordInput::count));
    }
  }

  /**
   * Returns the replicas that could have been elected, because they were online and had all
   * acknowledged records. Empty after an unclean election, or if there is no leader.
   */
  public List<Integer> eligible() {
    return unclean || !after.hasLeader() ? List.of() : after.isr();
  }

  void write(RecordOutput out) {
    before.write(out);
    after.write(out);
    out.bool(unclean);
  }

  static Transition read(RecordInput in) {
    return new Transition(State.read(in), State.read(in), in.bool());
  }
}
