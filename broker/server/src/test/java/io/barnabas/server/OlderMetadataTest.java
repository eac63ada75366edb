package io.barnabas.server;

import static io.barnabas.server.StandaloneLife.DATA;
import static io.barnabas.server.StandaloneLife.End.KILL;
import static io.barnabas.server.StandaloneLife.End.STOP;
import static io.barnabas.server.StandaloneLife.METADATA;
import static io.barnabas.server.StandaloneLife.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.StartupException;
import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.control.membership.RestoreMark;
import io.barnabas.log.StrayFolders;
import io.barnabas.server.StandaloneLife.End;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.DelayRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A standalone node starts on metadata that lacks entries, or on a damaged file beside it. */
class OlderMetadataTest {
  private static final Path ENTRIES = METADATA.resolve("quorum/entries-00000000000000000001");
  private static final Path NOTE = DATA.resolve("seen-metadata");

  /** Returns a backup of the metadata that is two starts old. */
  private static DirectoryCopy backUpAndGoOn(StandaloneLife life, End end) throws Exception {
    life.live(STOP, (node, client) -> life.create(node, client, "orders"));
    DirectoryCopy backup = DirectoryCopy.of(life.disk, METADATA);
    life.live(STOP, (node, client) -> life.write(node, client, "orders", 0));
    life.live(end, (node, client) -> life.write(node, client, "orders", 0));
    return backup;
  }

  private static void replace(StandaloneLife life, Path file, byte[] content) throws IOException {
    life.disk.delete(file);
    try (DiskFile written = life.disk.openForAppend(file)) {
      written.append(ByteBuffer.wrap(content));
    }
  }

  private static void assertSkippedNoEpochs(Node node) {
    assertThat(node.image().lastBrokerEpoch()).isLessThan(1_000);
  }

  private static void assertRefuses(StandaloneLife life, String... parts) {
    assertThatThrownBy(() -> life.live(STOP, (_, _) -> {}))
        .isInstanceOf(StartupException.class)
        .hasMessageContainingAll(parts);
  }

  @ParameterizedTest
  @EnumSource(End.class)
  void epochsAndIdsAreSkippedAlsoIfOneBackupIsRestoredTwice(End end) {
    StandaloneLife.run(life -> {
      DirectoryCopy backup = backUpAndGoOn(life, end);
      backup.restore(life.disk);
      life.assertGoesOn();

      life.live(end, (_, _) -> {});
      backup.restore(life.disk);
      life.assertGoesOn();
    });
  }

  /** Nothing on the disks shows that they are older, and the operator has not said so. */
  @ParameterizedTest
  @EnumSource(End.class)
  void aSnapshotOfTheWholeNodeDoesNotGiveProducerIdsOutAgain(End end) {
    StandaloneLife.run(life -> {
      life.live(end, (node, client) -> life.create(node, client, "orders"));
      DirectoryCopy snapshot = DirectoryCopy.of(life.disk, StandaloneLife.ROOT);
      for (int times = 0; times < 3; times++) {
        snapshot.restore(life.disk);
        life.live(end, (node, client) -> life.write(node, client, "orders", 0));
      }
    });
  }

  @Test
  void aLostLastEntryDoesNotGiveItsProducerIdsOutAgain() {
    StandaloneLife.run(life -> {
      life.live(KILL, (node, client) -> life.create(node, client, "orders"));
      byte[] entries = life.disk.content(ENTRIES);
      entries[entries.length - 1] ^= 1;
      replace(life, ENTRIES, entries);

      life.assertGoesOn();
    });
  }

  @Test
  void theLogsEpochsTellOfItWhereAnEarlierReleaseHasNotedNothing() {
    StandaloneLife.run(life -> {
      backUpAndGoOn(life, STOP).restore(life.disk);
      life.disk.delete(NOTE);

      life.assertGoesOn();
    });
  }

  @Test
  void newerTopicsAndPartitionsAreServed() {
    StandaloneLife.run(life -> {
      life.live(
          STOP,
          (node, client) -> {
            life.create(node, client, "orders");
            life.create(node, client, "again");
          });
      DirectoryCopy backup = DirectoryCopy.of(life.disk, METADATA);
      life.live(
          KILL,
          (node, client) -> {
            life.create(node, client, "later");
            addPartition(client, "orders");
            life.write(node, client, "orders", 1);
            Requests.deleteTopic(client, "again");
            life.giveUp("again");
            life.create(node, client, "again");
          });
      backup.restore(life.disk);

      life.assertGoesOn();
    });
  }

  private static void addPartition(TestClient client, String topic) throws IOException {
    var request = new CreatePartitionsRequestData().setTimeoutMs(30_000);
    request
        .topics()
        .add(
            new CreatePartitionsRequestData.CreatePartitionsTopic()
                .setName(topic)
                .setCount(2)
                .setAssignments(null));
    var response =
        client.call(ApiKeys.CREATE_PARTITIONS, 3, request, CreatePartitionsResponseData.class);
    assertThat(response.results().getFirst().errorCode()).isZero();
  }

  @ParameterizedTest
  @EnumSource(End.class)
  void currentMetadataSkipsNoEpochsAndBringsNoDeletedTopicBack(End end) {
    StandaloneLife.run(life -> {
      life.live(STOP, (node, client) -> life.create(node, client, "orders"));
      DirectoryCopy folder = DirectoryCopy.of(life.disk, DATA.resolve("orders-0"));
      life.live(end, (_, client) -> Requests.deleteTopic(client, "orders"));
      folder.restoreIn(life.disk, DATA.resolve("orders-0"));

      life.live(
          STOP,
          (node, _) -> {
            assertThat(node.image().topics()).isEmpty();
            assertSkippedNoEpochs(node);
          });
    });
  }

  /** Deletes "gone", creates "again" anew, and puts a marked backup of the data in place. */
  private static Uuid restoreOnlyTheData(StandaloneLife life) throws Exception {
    life.live(
        STOP,
        (node, client) -> {
          life.create(node, client, "gone");
          life.create(node, client, "again");
        });
    DirectoryCopy backup = DirectoryCopy.of(life.disk, DATA);
    Uuid[] current = new Uuid[1];
    life.live(
        STOP,
        (_, client) -> {
          Requests.deleteTopic(client, "gone");
          Requests.deleteTopic(client, "again");
          current[0] = Requests.createTopic(client, "again", 1, Map.of());
        });
    backup.restore(life.disk);
    RestoreMark.METADATA.put(life.world, DATA);
    return current[0];
  }

  @Test
  void aBackupOfADataDirectoryChangesNoTopicOfCurrentMetadata() {
    StandaloneLife.run(life -> {
      Uuid current = restoreOnlyTheData(life);

      for (End end : List.of(KILL, STOP)) {
        life.live(end, (node, _) -> assertThat(node.image().topics()).containsOnlyKeys(current));
      }
      assertThat(new StrayFolders(life.disk, DATA).listStrays())
          .extracting(stored -> stored.id().topic())
          .contains("gone", "again");
    });
  }

  @Test
  void aFolderBesideNoNoteReplacesNoTopic() {
    StandaloneLife.run(life -> {
      Uuid current = restoreOnlyTheData(life);
      life.disk.delete(NOTE);

      life.live(STOP, (node, _) -> assertThat(node.image().topics()).containsKey(current));
    });
  }

  @Test
  void aStandaloneNodeLeavesNoMarkOfACluster() {
    StandaloneLife.run(life -> {
      life.live(STOP, (node, client) -> life.create(node, client, "orders"));

      assertThat(life.disk.exists(DATA.resolve("broker.epoch"))).isFalse();
    });
  }

  @Test
  void aNoteWithAFlippedBitIsNoEvidence() {
    StandaloneLife.run(life -> {
      life.live(STOP, (node, client) -> life.create(node, client, "orders"));
      String note = new String(life.disk.content(NOTE), StandardCharsets.US_ASCII);
      life.disk.corrupt(NOTE, note.indexOf("Version\":") + "Version\":".length(), 2);

      life.live(STOP, (node, _) -> assertSkippedNoEpochs(node));
    });
  }

  private static void slowDownNotes(StandaloneLife life, long millis) {
    long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
    life.disk.hang(
        new DelayRange(nanos, nanos), path -> path.toString().startsWith(NOTE.toString()));
  }

  private static long notedVersion(StandaloneLife life) throws IOException {
    String note = new String(life.disk.content(NOTE), StandardCharsets.US_ASCII);
    return Long.parseLong(note.replaceAll("(?s).*Version\":([0-9]+).*", "$1"));
  }

  @Test
  void theStartWaitsForNoNoteButAProducerIdDoes() {
    StandaloneLife.run(life -> {
      life.live(STOP, (node, client) -> life.create(node, client, "orders"));
      long before = notedVersion(life);
      slowDownNotes(life, 100);

      life.live(
          STOP,
          (node, client) -> {
            assertThat(notedVersion(life)).isEqualTo(before);
            var _ = Requests.newProducerId(client);
            assertThat(notedVersion(life)).isEqualTo(node.image().version());
          });
    });
  }

  @Test
  void changesDuringAHungWriteAreNotedAfterIt() {
    StandaloneLife.run(life ->
        life.live(
            STOP,
            (node, client) -> {
              life.create(node, client, "orders");
              slowDownNotes(life, 5_000);
              Requests.deleteTopic(client, "orders");
              Requests.createTopic(client, "later", 1, Map.of());
              assertThat(notedVersion(life)).isLessThan(node.image().version());

              life.disk.heal();
              life.world.threads().sleep(TimeUnit.SECONDS.toNanos(6));

              assertThat(notedVersion(life)).isEqualTo(node.image().version());
            }));
  }

  @Test
  void aMarkedBackupOfAllFilesSkipsWhatLivingClientsHave() {
    StandaloneLife.run(life -> {
      life.live(STOP, (_, client) -> Requests.createTopic(client, "orders", 1, Map.of()));
      DirectoryCopy backup = DirectoryCopy.of(life.disk, ROOT);
      life.live(STOP, (node, client) -> life.write(node, client, "orders", 0));
      life.giveUp("orders");
      backup.restore(life.disk);
      RestoreMark.METADATA.put(life.world, METADATA);

      life.live(
          STOP,
          (node, client) -> {
            life.write(node, client, "orders", 0);
            Uuid id = node.image().topicByName("orders").orElseThrow().id();
            assertThat(node.image().partition(id, 0).orElseThrow().leaderEpoch()).isGreaterThan(1);
          });
      assertThat(RestoreMark.METADATA.isIn(life.disk, METADATA)).isFalse();
    });
  }

  @Test
  void aLogThatIsAheadWithoutEarlierEvidenceTakesNoRecordsUntilTheDirectoryIsMarked() {
    StandaloneLife.run(life -> {
      life.live(STOP, (node, client) -> life.create(node, client, "orders"));
      byte[] note = life.disk.exists(NOTE) ? life.disk.content(NOTE) : new byte[0];
      DirectoryCopy backup = DirectoryCopy.of(life.disk, METADATA);
      life.live(STOP, (_, _) -> {});
      life.live(STOP, (node, client) -> life.write(node, client, "orders", 0));
      backup.restore(life.disk);
      replace(life, NOTE, note);

      life.live(
          STOP,
          (node, client) -> {
            Uuid id = node.image().topicByName("orders").orElseThrow().id();
            assertThat(Requests.produce(client, id, 0, -1, 10)).isNotEqualTo(Errors.NONE);
          });
      RestoreMark.METADATA.put(life.world, DATA);
      life.assertGoesOn();
    });
  }

  @Test
  void anEmptyMetadataLogIsRefusedUntilThePartitionsAreBroughtBack() {
    StandaloneLife.run(life -> {
      backUpAndGoOn(life, STOP);
      replace(life, ENTRIES, new byte[0]);

      assertRefuses(life, METADATA.resolve("quorum").toString(), "barnabas strays");
      try (StrayRecovery recovery = StrayRecovery.open(life.world, List.of(METADATA, DATA))) {
        recovery.bringBack();
      }
      life.assertGoesOn();
    });
  }

  @Test
  void newerTopicsAreNotRecoveredWithoutAllDataDirectories() {
    StandaloneLife.run(life -> {
      Path second = ROOT.resolve("second");
      life.settings.put("log.dirs", DATA + "," + second);
      life.live(STOP, (_, _) -> {});
      DirectoryCopy backup = DirectoryCopy.of(life.disk, METADATA);
      life.live(STOP, (_, client) -> Requests.createTopic(client, "later", 2, Map.of()));
      backup.restore(life.disk);
      life.disk.rename(second, ROOT.resolve("away"));
      replace(life, second, new byte[1]);

      assertRefuses(life, second.toString());
    });
  }

  @Test
  void withTieredStorageOnlyTheOperatorGivesUpNewerMetadata() {
    StandaloneLife.run(life -> {
      life.settings.put("remote.log.storage.system.enable", "true");
      life.settings.put("remote.storage.directory", "/store");
      backUpAndGoOn(life, STOP).restore(life.disk);

      assertRefuses(life, METADATA.resolve("quorum").toString(), "barnabas restore");
      assertRefuses(life, "barnabas restore");
      RestoreMark.METADATA.put(life.world, METADATA);
      life.assertGoesOn();
    });
  }

  /** The bit flips in the last character of the given start of a line. */
  @ParameterizedTest
  @ValueSource(strings = {"c", "cluster.id=?", "d", "directory.id=?", "node.id=?"})
  void aFlippedBitInMetaPropertiesIsNamedAndTheIdsAreKept(String upTo) {
    StandaloneLife.run(life -> {
      life.settings.remove("metadata.log.dir");
      life.live(STOP, (node, client) -> life.create(node, client, "orders"));
      Path file = DATA.resolve("meta.properties");
      byte[] intact = life.disk.content(file);
      byte[] flipped = intact.clone();
      int line =
          new String(intact, StandardCharsets.US_ASCII).indexOf("\n" + upTo.replace("?", ""));
      flipped[line + upTo.length()] ^= 1;
      replace(life, file, flipped);

      assertRefuses(life, "meta.properties");

      assertThat(
              new String(life.disk.content(file), StandardCharsets.US_ASCII)
                  .lines()
                  .filter(each -> each.contains(".id=")))
          .containsExactlyElementsOf(
              new String(flipped, StandardCharsets.US_ASCII)
                  .lines()
                  .filter(each -> each.contains(".id="))
                  .toList());
      replace(life, file, intact);
      life.assertGoesOn();
    });
  }
}
