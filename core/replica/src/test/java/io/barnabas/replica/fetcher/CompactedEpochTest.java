package io.barnabas.replica.fetcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.LogDirectory;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.directory.DamagedFolders.Damaged;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.Replica;
import io.barnabas.replica.link.LeaderConnector.FetchedPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A follower has the acknowledged offsets 0 and 1 in epoch 2, and 2 and 3 in epoch 3. Its leader
 * does not know epoch 3, as happens if it has copied the log after a compaction.
 */
class CompactedEpochTest extends FollowerFixture {
  private static final int LEADER_EPOCH = 4;

  private static MetadataRecord setting(String name, String value) {
    return new MetadataRecord.ConfigChanged(
        new ConfigResource(ConfigResource.Type.TOPIC, "t"), name, Optional.of(value));
  }

  @ParameterizedTest
  @CsvSource({
    "compact, 0, 4, false, false, 4, false",
    "compact, 2, 4, false, false, 4, false",
    "compact, 0, 4, false, false, 3, false",
    "compact, 0, 4, false, true, 4, false",
    "compact, 0, 3, false, false, 4, true",
    "compact, 0, 4, true, false, 4, true",
    "compact, 0, 4, false, true, 3, true",
    "delete, 0, 4, false, false, 4, true"
  })
  void theTruncationIsALossUnlessCompactionExplainsIt(
      String policy,
      long leadersStart,
      long leadersEnd,
      boolean hasSkippedEpochs,
      boolean allowsUnclean,
      short level,
      boolean isLoss) {
    run((replicas, image) -> {
      int epoch = LEADER_EPOCH + (hasSkippedEpochs ? PartitionImage.SKIPPED_EPOCHS : 0);
      List<MetadataRecord> records = new ArrayList<>();
      records.add(new MetadataRecord.FeatureLevelSet(Features.RELEASE, level));
      records.add(setting("cleanup.policy", policy));
      records.add(setting("unclean.leader.election.enable", String.valueOf(allowsUnclean)));
      records.add(
          new MetadataRecord.PartitionChanged(TOPIC, 0, ledBy(2, epoch), Causes.UNRECORDED));
      replicas.reconcile(image.apply(records)).join();
      Replica replica = replicas.require(TOPIC, 0);
      FollowedPartition followed = new FollowedPartition(replica, epoch, 0);
      for (int offset = 0; offset < 4; offset++) {
        followed.applyResponse(record(0, offset, 2 + offset / 2), 0);
      }
      PartitionLog.flushForAcknowledgement(List.of(replica.log()));
      replica.replication().advanceHighWatermark();
      assertThat(replica.highWatermark()).isEqualTo(4);
      Optional<EpochEnd> diverging = Optional.of(new EpochEnd(2, leadersEnd));
      followed.applyResponse(
          new FetchedPartition(id(0), Errors.NONE, NOTHING, 4, leadersStart, diverging, -1), 0);
      assertThat(replica.view().logEndOffset()).isEqualTo(2);
      LogDirectory directory = (LogDirectory) replica.log().directory();
      assertThat(directory.setAsideFolders())
          .map(Damaged::isUnacceptedLoss)
          .containsExactly(isLoss);
    });
  }
}
