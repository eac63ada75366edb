package io.barnabas.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class BrokerEpochsTest {
  private static final Path DIRECTORY = Path.of("/data");

  private final SimulatedDisk disk = new SimulatedDisk(1 << 20);

  @Test
  void theFirstReleaseWroteThemInTheDigitsOfTheMachinesLanguage() throws IOException {
    disk.createDirectories(DIRECTORY);
    for (String epoch : new String[] {"120", "۱۲۰", "١٢٠", "१२०", "၁၂၀"}) {
      for (String name : new String[] {".kafka_cleanshutdown", "broker.epoch"}) {
        AtomicFiles.replace(
            disk, DIRECTORY.resolve(name), "{\"version\":0,\"brokerEpoch\":" + epoch + "}");
      }
      BrokerEpochs epochs = new BrokerEpochs(disk, DIRECTORY);
      assertThat(epochs.cleanShutdownEpoch()).as(epoch).isEqualTo(120);
      assertThat(epochs.lastUsedEpoch()).as(epoch).isEqualTo(120);
    }
  }

  /** A start that the cluster refuses, for example because of its release. */
  @Test
  void aStartThatEndsEarlyAfterACrashIsNoCleanStop() throws IOException {
    disk.createDirectories(DIRECTORY);
    new BrokerEpochs(disk, DIRECTORY).recordEpoch(5);
    BrokerEpochs afterCrash = new BrokerEpochs(disk, DIRECTORY);
    afterCrash.writeCleanShutdownMarker();
    BrokerEpochs again = new BrokerEpochs(disk, DIRECTORY);
    assertThat(again.wasShutdownClean()).isFalse();
    again.recordEpoch(6);
    again.writeCleanShutdownMarker();
    assertThat(new BrokerEpochs(disk, DIRECTORY).cleanShutdownEpoch()).isEqualTo(6);
  }
}
