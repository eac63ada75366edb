package io.barnabas.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.world.real.RealWorld;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommittedStateTest {
  @Test
  void anEntryFromAnotherEpochThanTheActiveControllersChangesNothing() {
    CommittedState state =
        new CommittedState(
            RealWorld.create().threads().newMonitor(), ClusterImage.empty("cluster"));
    MetadataRecord.ProducerIdsAllocated late = new MetadataRecord.ProducerIdsAllocated(500);
    state.committed(
        1,
        MetadataEntry.encoded(
            state.image(), 3, 0, List.of(new MetadataRecord.ControllerActivated(1, 3))));
    state.committed(
        2,
        MetadataEntry.encoded(
            state.image(), 5, 0, List.of(new MetadataRecord.ControllerActivated(2, 5))));
    for (int epoch : new int[] {3, 4, 6}) {
      ClusterImage before = state.image();
      byte[] entry = MetadataEntry.encoded(before, epoch, 0, List.of(late));
      state.trackProposal(before.version() + 1, entry, List.of());
      state.committed(before.version() + 1, entry);
      assertThat(state.image().version()).isEqualTo(before.version() + 1);
      assertThat(state.image().digest()).isEqualTo(before.digest());
      assertThat(state.proposalOutcome()).isEqualTo(CommittedState.ProposalOutcome.LOST);
    }
    byte[] entry = MetadataEntry.encoded(state.image(), 5, 0, List.of(late));
    state.trackProposal(6, entry, List.of());
    state.committed(6, entry);
    assertThat(state.image().nextProducerId()).isEqualTo(500);
    assertThat(state.proposalOutcome()).isEqualTo(CommittedState.ProposalOutcome.COMMITTED);
    assertThat(state.failure()).isEmpty();
  }

  @Test
  void noSnapshotIsTakenAfterAnEntryCouldNotBeApplied() {
    CommittedState state =
        new CommittedState(
            RealWorld.create().threads().newMonitor(), ClusterImage.empty("cluster"));
    assertThat(state.snapshot()).isNotEmpty();
    state.committed(1, new byte[] {127, 127, 127, 127, 127, 127, 127, 127});
    assertThat(state.failure()).isPresent();
    state.committed(2, new byte[0]);
    assertThatThrownBy(state::snapshot)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("cannot be read");
  }

  private static CommittedState emptyState() {
    return new CommittedState(
        RealWorld.create().threads().newMonitor(), ClusterImage.empty("cluster"));
  }

  private static List<byte[]> partsOfChange(CommittedState state, long nextProducerId) {
    List<MetadataRecord> records =
        List.of(
            new MetadataRecord.ControllerActivated(1, 3),
            new MetadataRecord.ProducerIdsAllocated(nextProducerId));
    List<byte[]> parts = EntryParts.encode(state.image(), 3, 0, records, 20);
    assertThat(parts).hasSizeGreaterThan(2).allMatch(part -> part.length <= 20);
    return parts;
  }

  private static void commit(CommittedState state, byte[] entry) {
    state.committed(state.image().version() + 1, entry);
  }

  @Test
  void aNodeThatLoadsASnapshotBetweenTwoPartsAppliesTheWholeChange() {
    CommittedState state = emptyState();
    for (byte[] part : partsOfChange(state, 500)) {
      assertThat(state.image().nextProducerId()).isZero();
      CommittedState restarted = emptyState();
      restarted.loadSnapshot(state.image().version(), state.snapshot());
      state = restarted;
      commit(state, part);
    }
    assertThat(state.failure()).isEmpty();
    assertThat(state.image().nextProducerId()).isEqualTo(500);
  }

  @Test
  void anAbandonedChangeDoesNotMixWithTheNextOne() {
    CommittedState state = emptyState();
    partsOfChange(state, 500).subList(0, 2).forEach(part -> commit(state, part));
    partsOfChange(state, 700).forEach(part -> commit(state, part));
    assertThat(state.failure()).isEmpty();
    assertThat(state.image().nextProducerId()).isEqualTo(700);
  }

  @Test
  void aPartThatDoesNotContinueTheEarlierOnesIsAFailure() {
    CommittedState state = emptyState();
    commit(state, partsOfChange(state, 500).getLast());
    assertThat(state.failure()).get().asString().contains("the earlier parts have 0 bytes");
  }
}
