package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.StrayFolders;
import io.barnabas.log.directory.StoredPartition;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.server.StrayRecovery.Outcome;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The outcomes for a stray on node 1 of a cluster. */
class StrayPlanTest {
  private static final Uuid TOPIC = new Uuid(5, 5);
  private static final Path DATA = Path.of("/data");

  private static StrayPlan.Folder folder(boolean isSetAside, boolean hasRecords)
      throws IOException {
    SimulatedDisk disk = new SimulatedDisk(1 << 20);
    disk.createDirectories(DATA.resolve("t-0"));
    return new StrayPlan.Folder(
        new StrayFolders(disk, DATA),
        new StoredPartition(new TopicIdPartition(TOPIC, 0, "t"), DATA.resolve("t-0")),
        isSetAside,
        hasRecords,
        0);
  }

  @ParameterizedTest
  @CsvSource({
    "1, 3, none, COMES_BACK",
    "1, 1, empty, COMES_BACK",
    "1, 3, empty, HAS_GONE_ON",
    "1, 1, written, IS_THERE_TWICE",
    "1, 3, written, IS_THERE_TWICE",
    "2, 3, none, IS_NO_REPLICA"
  })
  void aStrayComesBackOnlyIfNoOtherReplicaWouldTruncateIt(
      int firstBroker, int lastBroker, String folderInPlace, Outcome outcome) throws IOException {
    List<Integer> replicas = IntStream.rangeClosed(firstBroker, lastBroker).boxed().toList();
    ClusterImage image =
        ClusterImage.empty("cluster")
            .apply(
                List.of(
                    new MetadataRecord.TopicCreated("t", TOPIC),
                    new MetadataRecord.PartitionAdded(
                        TOPIC, 0, new PartitionImage(replicas, replicas, firstBroker, 0, 0))));
    List<StrayPlan.Folder> folders = new ArrayList<>(List.of(folder(true, true)));
    if (!folderInPlace.equals("none")) {
      folders.add(folder(false, folderInPlace.equals("written")));
    }
    StrayPlan plan = StrayPlan.forMember(image, 1, folders);
    assertThat(plan.parts()).containsOnlyKeys(new StrayRecovery.Part("t", outcome));
    assertThat(plan.toPutBack()).hasSize(outcome == Outcome.COMES_BACK ? 1 : 0);
  }
}
