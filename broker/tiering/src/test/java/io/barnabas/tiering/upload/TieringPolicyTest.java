package io.barnabas.tiering.upload;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.tiered.UploadBacklog;
import io.barnabas.replica.remote.TieredRange;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.state.LogKey;
import io.barnabas.tiering.state.LogSummary;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class TieringPolicyTest {
  private static final UploadBacklog BACKLOG = new UploadBacklog(2, 200, 250, 1_000);

  @Test
  void aTopicThatWasNeverSwitchedOffOwnsAllItsUploads() {
    Uuid topic = new Uuid(7, 7);
    SegmentId id = new SegmentId("c." + topic, topic, 0, 0, 0, 5);
    assertThat(UploadIds.mayBelongTo(new LogKey(topic, 0, 0), id)).isTrue();
    assertThat(UploadIds.mayBelongTo(new LogKey(topic, 0, 1), id)).isFalse();
  }

  @Test
  void eitherLagMakesAnUploadDue() {
    assertThat(new TieringPolicy(true, 500, 151, -1, -1).isUploadDue(BACKLOG, 1_499)).isFalse();
    assertThat(new TieringPolicy(true, 500, 151, -1, -1).isUploadDue(BACKLOG, 1_500)).isTrue();
    assertThat(new TieringPolicy(true, 500, 150, -1, -1).isUploadDue(BACKLOG, 1_499)).isTrue();
  }

  @Test
  void aTimestampInTheFutureHoldsUpNoUpload() {
    assertThat(new TieringPolicy(true, 0, -1, -1, -1).isUploadDue(BACKLOG, 0)).isTrue();
  }

  @Test
  void recordsWithoutTimestampsExpireByTheirUploadTime() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    long nowMs = world.clock().wallTimeMillis();
    SegmentId id =
        new SegmentId(
            "n",
            Uuid.ONE_UUID,
            0,
            0,
            0,
            UploadIds.generate(world, new LogKey(Uuid.ONE_UUID, 0, 0)));
    LogSummary log =
        new LogSummary(
            1,
            new TieredRange(0, 1, 0),
            1,
            100,
            Optional.of(new RemoteSegment(id, 1, 0, 100, 10, -1)),
            false);
    TieringPolicy policy = new TieringPolicy(true, 0, -1, 500, -1);
    assertThat(policy.oldestSegmentIfExpired(log, 0, nowMs + 500)).isEmpty();
    assertThat(policy.oldestSegmentIfExpired(log, 0, nowMs + 501)).isPresent();
  }
}
