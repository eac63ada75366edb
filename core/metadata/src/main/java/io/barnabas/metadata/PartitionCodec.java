package io.barnabas.metadata;

import io.barnabas.metadata.MetadataRecord.LeaderAndIsr;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.metadata.recovery.ReplicaState;
import java.util.List;

/** Writes and reads the state of a partition within metadata records. */
final class PartitionCodec {
  private static final List<ReplicaHealth> HEALTHS = List.of(ReplicaHealth.values());
  private static final List<IsrTrust.Comparison> COMPARISONS =
      List.of(IsrTrust.Comparison.values());

  private PartitionCodec() {}

  /**
   * Serializes a PartitionChanged record in the given layout. Layout 1 adds the causes, and layout
   * 2 the replicas' health and the ISR trust.
   */
  static void write(RecordOutput out, MetadataRecord.PartitionChanged changed, int layout) {
    out.uuid(changed.topicId());
    out.int32(changed.partition());
    write(out, changed.state(), layout > 1);
    if (layout > 0) {
      changed.causes().write(out);
    }
  }

  /**
   * Serializes a LeadersChanged record in the given layout. Layout 1 adds the causes, and layout 2
   * the explicit ISR trust.
   */
  static void write(RecordOutput out, MetadataRecord.LeadersChanged changed, int layout) {
    out.uuid(changed.topicId());
    out.list(changed.partitions(), (each, state) -> writeLeaderAndIsr(each, state, layout > 1));
    if (layout > 0) {
      changed.causes().write(out);
    }
  }

  /**
   * Serializes the whole state of a partition.
   *
   * @param isExplicit whether the layout ends with the replicas' health and the ISR trust. The
   *     fields before them are the same in all layouts, and use {@link LegacyRecoveryCodec}'s
   *     special values
   */
  static void write(RecordOutput out, PartitionImage state, boolean isExplicit) {
    writeBrokers(out, state.replicas());
    out.list(LegacyRecoveryCodec.directories(state), RecordOutput::uuid);
    writeBrokers(out, state.isr());
    writeBrokers(out, state.elr());
    writeBrokers(out, state.lastKnownElr());
    writeBrokers(out, state.addingReplicas());
    writeBrokers(out, state.removingReplicas());
    out.count(state.leader() + 1);
    out.int32(state.leaderEpoch());
    out.int32(state.partitionEpoch());
    out.bool(state.trust().mayHaveOlderFiles());
    if (isExplicit) {
      out.list(state.replicaStates(), PartitionCodec::writeReplica);
      writeTrust(out, state.trust());
    }
  }

  static PartitionImage read(RecordInput in, boolean isExplicit) {
    PartitionImage state =
        LegacyRecoveryCodec.decode(
            new PartitionImage(
                readBrokers(in),
                in.list(RecordInput::uuid),
                readBrokers(in),
                readBrokers(in),
                readBrokers(in),
                readBrokers(in),
                readBrokers(in),
                in.count() - 1,
                in.int32(),
                in.int32(),
                List.of(),
                LegacyRecoveryCodec.trust(in.bool())));
    return isExplicit
        ? state.withRecoveryState(
            state.directories(), in.list(PartitionCodec::readReplica), readTrust(in))
        : state;
  }

  private static void writeLeaderAndIsr(RecordOutput out, LeaderAndIsr state, boolean isExplicit) {
    out.count(state.partition());
    out.count(state.leader() + 1);
    writeBrokers(out, state.isr());
    writeBrokers(out, state.elr());
    out.count(state.leaderEpoch());
    out.count(state.partitionEpoch());
    if (isExplicit) {
      writeTrust(out, state.trust());
    } else {
      out.bool(state.trust().mayHaveOlderFiles());
    }
  }

  static LeaderAndIsr readLeaderAndIsr(RecordInput in, boolean isExplicit) {
    return new LeaderAndIsr(
        in.count(),
        in.count() - 1,
        readBrokers(in),
        readBrokers(in),
        in.count(),
        in.count(),
        isExplicit ? readTrust(in) : LegacyRecoveryCodec.trust(in.bool()));
  }

  @SuppressWarnings("EnumOrdinal") // A test pins the ordinals.
  private static void writeReplica(RecordOutput out, ReplicaState replica) {
    out.count(replica.broker());
    out.count(replica.health().ordinal());
    out.count(replica.generation());
  }

  private static ReplicaState readReplica(RecordInput in) {
    return new ReplicaState(in.count(), constant(HEALTHS, in.count()), in.count());
  }

  @SuppressWarnings("EnumOrdinal") // A test pins the ordinals.
  private static void writeTrust(RecordOutput out, IsrTrust trust) {
    out.count(trust.comparison().ordinal());
    writeBrokers(out, trust.crashed());
    out.count(trust.uncleanEpoch());
  }

  private static IsrTrust readTrust(RecordInput in) {
    return new IsrTrust(constant(COMPARISONS, in.count()), readBrokers(in), in.count());
  }

  private static <T> T constant(List<T> constants, int ordinal) {
    if (ordinal >= constants.size()) {
      throw new IllegalArgumentException("A partition with the unknown state " + ordinal);
    }
    return constants.get(ordinal);
  }

  private static void writeBrokers(RecordOutput out, List<Integer> ids) {
    out.list(ids, RecordOutput::count);
  }

  private static List<Integer> readBrokers(RecordInput in) {
    return in.list(RecordInput::count);
  }
}
