package io.barnabas.clusters.simulation.tiering;

import static io.barnabas.clusters.simulation.tiering.TieringCluster.BACKUP_MS;
import static io.barnabas.clusters.simulation.tiering.TieringCluster.SWEEP_MS;
import static io.barnabas.clusters.simulation.tiering.TieringCluster.TOPIC;
import static io.barnabas.clusters.simulation.tiering.TieringCluster.script;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.reports.tiering.RestoreQuery;
import io.barnabas.reports.tiering.RestoreReport;
import io.barnabas.reports.tiering.RestoreReport.Outcome;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.tiering.state.SegmentSettings;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.SimulatedBucket;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster comes back from its bucket, and leaves other clusters' objects alone. */
@Tag("slow")
class TieringRestoreTest {
  private static final ConfigResource OF_TOPIC =
      new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
  private static final Map<String, String> WITH_ACLS =
      Map.of(
          "authorizer.class.name",
          "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "super.users",
          "User:ANONYMOUS");

  /** Returns the cluster's namespace. */
  private static String fill(TieringCluster cluster) {
    cluster.create(List.of(1), Map.of());
    cluster.write(4);
    cluster.awaitUploaded();
    cluster.awaitNoOrphans();
    return Namespaces.of(cluster.nodes().newest()).orElseThrow();
  }

  @Test
  void topicsSettingsAclsAndOffsetsComeBackDespiteAControllerFailover() {
    script(
        1,
        TieringCluster.merged(WITH_ACLS, Map.of("log.retention.ms", "-1")),
        old -> {
          String source = fill(old);
          old.client().create("plain", List.of(1), Map.of());
          assertThat(old.client().deleteRecords(1)).isTrue();
          commit(old, "behind", 2);
          commit(old, "ahead", 1_000);
          AclBinding acl =
              new AclBinding(
                  new ResourcePattern(ResourceType.TOPIC, TOPIC, PatternType.LITERAL),
                  new AccessControlEntry(
                      "User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW));
          assertThat(
                  old.client()
                      .ask(
                          new CreateAclsRequestData()
                              .setCreations(List.of(CreateAclsRequest.aclCreation(acl))),
                          ApiMessage.class))
              .isPresent();
          old.sleep(2 * BACKUP_MS);
          old.write(2);
          long end = old.awaitUploaded().tieredEndOffset();
          old.destroy();

          TieringCluster cluster = old.startOther(3, WITH_ACLS);
          assertThat(cluster.client().query(11, new RestoreQuery()).sources())
              .extracting(RestoreReport.Source::name)
              .containsExactly(source);
          old.bucket()
              .setFaults(new SimulatedBucket.Faults(DelayRange.ofMicros(20_000, 30_000), 0, 0, 0));
          cluster.client().beginRestore(source, false);
          cluster.await("a topic is back", () -> cluster.partition(TOPIC, 0).isPresent());
          cluster
              .nodes()
              .crash(
                  cluster.nodes().quorum().leader().orElseThrow(), CrashMode.LOSE_UNFLUSHED, 500);
          old.bucket().setFaults(SimulatedBucket.Faults.NONE);
          Outcome outcome = cluster.client().awaitRestore();

          assertThat(List.of(outcome.topics(), outcome.acls(), outcome.groups()))
              .containsExactly(2, 1, 2);
          assertThat(outcome.partitions())
              .extracting(RestoreReport.Partition::endOffset)
              .containsExactly(end);
          ClusterImage image = cluster.nodes().newest();
          assertThat(image.security().acls().values()).containsExactly(acl);
          assertThat(image.configsOf(OF_TOPIC))
              .containsAllEntriesOf(TieringCluster.TIERED)
              .containsEntry("retention.ms", "-1");
          assertThat(committed(cluster, "behind")).isEqualTo(2);
          assertThat(committed(cluster, "ahead")).isEqualTo(end);
          cluster.write(2);
          cluster.awaitUploaded();
          cluster.assertHas(old.producer().acknowledged());
          cluster.assertHasAllFrom(1);
          assertThat(cluster.client().restore(source, false).refusal())
              .contains("This cluster has already been restored.");
        });
  }

  private static Outcome restoreWithCrashAtTheEnd(
      TieringCluster cluster, String source, boolean adopts) {
    SimulatedBucket bucket = cluster.bucket();
    bucket.refuse((method, key) -> method.equals("put") && key.contains("/outcome/"));
    cluster.client().beginRestore(source, adopts);
    cluster.await(
        "the ancestry is stored",
        () -> bucket.objects().keySet().stream().anyMatch(it -> it.contains("/ancestry/")));
    cluster.nodes().crash(11, CrashMode.LOSE_UNFLUSHED, 500);
    bucket.refuse((_, _) -> false);
    return cluster.client().awaitRestore();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestoreThatIsInterruptedAtItsEndReportsItsSuccess(boolean adopts) {
    script(
        1,
        Map.of(),
        old -> {
          String source = fill(old);
          long end = old.logEnd();
          old.destroy();
          TieringCluster cluster = old.startOther(1, Map.of());

          Outcome outcome = restoreWithCrashAtTheEnd(cluster, source, adopts);

          assertThat(outcome.refusal()).isEmpty();
          assertThat(outcome.partitions())
              .extracting(RestoreReport.Partition::endOffset)
              .containsExactly(end);
          assertThat(cluster.client().query(11, new RestoreQuery()).origin())
              .map(RestoreReport.Origin::adoption)
              .contains(adopts ? RestoreReport.Adoption.VALID : RestoreReport.Adoption.NONE);
          assertThat(cluster.client().restore(source, adopts).refusal()).isPresent();
        });
  }

  @Test
  void anIncompleteRestoreThatIsInterruptedAtItsEndAdoptsOnlyAtANewRequest() {
    script(
        1,
        Map.of(),
        old -> {
          String source = fill(old);
          commit(old, "billing", 2);
          old.sleep(2 * BACKUP_MS);
          old.destroy();
          TieringCluster cluster = old.startOther(1, Map.of("offset.metadata.max.bytes", "0"));

          Outcome outcome = restoreWithCrashAtTheEnd(cluster, source, true);

          assertThat(outcome.isIncomplete()).isTrue();
          assertThat(outcome.notes()).anyMatch(it -> it.contains("billing are NOT restored"));
          assertThat(cluster.client().query(11, new RestoreQuery()).origin())
              .map(RestoreReport.Origin::adoption)
              .contains(RestoreReport.Adoption.NONE);
          assertThat(cluster.client().restore(source, true).isLateAdoption()).isTrue();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLivingClustersObjectsAreNeitherExpiredNorSwept(boolean adopts) {
    script(
        1,
        Map.of(),
        old -> {
          String source = fill(old);
          List<String> objects = old.objects();
          TieringCluster cluster = old.startOther(1, Map.of());
          assertThat(cluster.client().restore(source, adopts).refusal()).isEmpty();
          cluster.client().configure(Map.of("retention.ms", "1"));
          cluster.awaitState("all has expired", state -> state.logStartOffset() == old.logEnd());
          cluster.sleep(5 * BACKUP_MS);
          assertThat(old.objects()).isEqualTo(objects);
          old.assertHasAllFrom(0);
        });
  }

  @Test
  void aRestoredClusterIsRestoredAgainAndDeletesWhatItHasAdopted() {
    script(
        1,
        Map.of(),
        old -> {
          String first = fill(old);
          old.destroy();
          TieringCluster second = old.startOther(1, Map.of());
          assertThat(second.client().restore(first, true).refusal()).isEmpty();
          second.write(2);
          second.awaitUploaded();
          second.sleep(2 * BACKUP_MS);
          String source = Namespaces.of(second.nodes().newest()).orElseThrow();
          List<String> objects = old.objects();
          second.destroy();

          // The third has the second's machine and cluster id, and uses the bucket before the
          // restore.
          TieringCluster third = new TieringCluster(old, 1, Map.of("log.dirs", "/empty"));
          third.runAll();
          third.create(third.nodes().ids(), Map.of());
          assertThat(third.client().restore("../" + source, true).refusal())
              .contains("The bucket has no other cluster of this name.");
          assertThat(third.client().restore(source, true).refusal().orElseThrow())
              .contains("needs an empty cluster");
          third.client().deleteTopic();
          third.sleep(3 * SWEEP_MS);
          assertThat(old.objects()).containsAll(objects);
          assertThat(third.client().restore(source, true).refusal()).isEmpty();
          third.sleep(5 * BACKUP_MS);
          assertThat(third.assertHas(old.producer().acknowledged()).start()).isZero();
          third.assertHas(second.producer().acknowledged());
          third.client().deleteTopic();
          third.await("the bucket is empty", () -> third.objects().isEmpty());
        });
  }

  @Test
  void aMissingSegmentIsReportedAndConflictingDefaultsPreventNoRestore() {
    script(
        1,
        Map.of(),
        old -> {
          String source = fill(old);
          old.client().configure(Map.of("local.retention.ms", "7200000"));
          old.client()
              .configure(
                  SegmentSettings.CLUSTER,
                  Map.of("log.cleanup.policy", "compact", "log.retention.ms", "3600000"));
          old.sleep(2 * BACKUP_MS);
          old.destroy();
          old.bucket().objects().remove(old.objects().get(3));
          List<String> objects = old.objects();
          TieringCluster cluster = old.startOther(1, Map.of());
          assertThat(cluster.client().restore(source, true).notes())
              .anyMatch(note -> note.contains("NOT restored below"));
          cluster.sleep(5 * BACKUP_MS);
          assertThat(cluster.objects()).isEqualTo(objects);
          assertThat(cluster.assertHas(old.producer().acknowledged()).values()).isNotEmpty();
        });
  }

  static void commit(TieringCluster cluster, String group, long offset) {
    var find = new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group));
    var topic =
        new OffsetCommitRequestTopic()
            .setTopicId(cluster.nodes().newest().topicByName(TOPIC).orElseThrow().id())
            .setPartitions(
                List.of(
                    new OffsetCommitRequestPartition()
                        .setCommittedOffset(offset)
                        .setCommittedMetadata("note")));
    var request = new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic));
    cluster.await(
        "the offset is committed",
        () ->
            cluster
                .client()
                .ask(find, ApiMessage.class)
                .flatMap(_ -> cluster.client().ask(request, OffsetCommitResponseData.class))
                .filter(response ->
                    response.topics().getFirst().partitions().getFirst().errorCode() == 0)
                .isPresent());
  }

  static long committed(TieringCluster cluster, String group) {
    var request =
        new OffsetFetchRequestData()
            .setGroups(List.of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(null)));
    return cluster
        .awaitResult(
            "the offset is fetched",
            () ->
                cluster
                    .client()
                    .ask(request, OffsetFetchResponseData.class)
                    .flatMap(
                        response -> response.groups().getFirst().topics().stream().findFirst()))
        .partitions()
        .getFirst()
        .committedOffset();
  }
}
