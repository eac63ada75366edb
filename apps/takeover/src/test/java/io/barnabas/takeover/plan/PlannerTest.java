package io.barnabas.takeover.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.metadata.ImageCodec;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.RecordOutput;
import io.barnabas.metadata.partition.RestoredMetadata;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.settings.SettingsException;
import io.barnabas.takeover.findings.Findings;
import io.barnabas.takeover.source.KafkaMetadata;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

class PlannerTest {
  private static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, "t");
  private static final List<Integer> ALL = List.of(1, 2, 3);

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final Findings findings = new Findings();

  @Test
  void onlyReplicasWithAllRecordsMayLeadAtOnce() throws SettingsException {
    assertThat(planned(List.of(2), List.of(3), List.of()).isr()).containsExactly(2);
    assertThat(planned(List.of(), List.of(2, 3), List.of(3)).isr()).containsExactly(3);
    assertThat(RestoredMetadata.isAwaitingComparison(planned(List.of(), List.of(2), List.of(3))))
        .isTrue();
    assertThat(planned(ALL, List.of(), List.of()).leader()).isEqualTo(PartitionImage.NO_LEADER);
  }

  @Test
  void noUncleanElectionFavoursTheFirstBrokerToStart() throws SettingsException {
    Plan plan =
        plan(
            new PartitionImage(ALL, List.of(2), 2, 0, 0),
            Map.of("unclean.leader.election.enable", "true"));
    assertThat(plan.image().partition(Uuid.ONE_UUID, 0))
        .get()
        .matches(RestoredMetadata::isAwaitingComparison);
  }

  @Test
  void oldSettingsOfATopicGetTheirPresentForms() throws SettingsException {
    Map<String, String> old =
        Map.of(
            "message.format.version",
            "0.10.2",
            "message.timestamp.difference.max.ms",
            "5",
            "segment.bytes",
            "100");
    assertThat(plan(new PartitionImage(ALL, ALL, 1, 0, 0), old).image().configsOf(TOPIC))
        .isEqualTo(
            Map.of(
                "message.timestamp.before.max.ms",
                "5",
                "message.timestamp.after.max.ms",
                "5",
                "segment.bytes",
                "1048576"));
    assertThat(findings.obstacles()).isEmpty();
  }

  @Test
  void aPlanThatHasChangedOnItsWayIsRefused() throws Exception {
    Plan plan = plan(new PartitionImage(ALL, ALL, 1, 0, 0), Map.of());
    Path file = Path.of("/takeover.plan");
    AtomicFiles.replace(world.disk(), file, ByteBuffer.wrap(plan.encode()));
    assertThat(Plan.read(world.disk(), file).image().digest()).isEqualTo(plan.image().digest());
    for (int position = 0; position < plan.encode().length; position++) {
      world.disk().corrupt(file, position, 1);
      assertThatThrownBy(() -> Plan.read(world.disk(), file)).isInstanceOf(IOException.class);
      world.disk().corrupt(file, position, 1);
    }
  }

  @Test
  void aPlanOfTheFirstFormatIsRead() throws Exception {
    Plan plan = plan(new PartitionImage(ALL, ALL, 1, 0, 0), Map.of());
    RecordOutput out = new RecordOutput();
    out.blob(ImageCodec.encode(plan.image()));
    out.int32(4);
    out.int64(5);
    out.map(Map.of(1, 6L), RecordOutput::int32, RecordOutput::int64);
    out.bool(true);
    byte[] body = out.toByteArray();
    CRC32C crc = new CRC32C();
    crc.update(body);
    ByteBuffer bytes = ByteBuffer.allocate(body.length + 100);
    bytes.put("Barnabas takeover plan 1\n".getBytes(StandardCharsets.US_ASCII));
    Path file = Path.of("/takeover.plan");
    AtomicFiles.replace(world.disk(), file, bytes.putInt((int) crc.getValue()).put(body).flip());

    Plan read = Plan.read(world.disk(), file);

    assertThat(read.name()).isEqualTo(plan.name());
    assertThat(read.brokerEpochs()).isEqualTo(Map.of(1, 6L));
    assertThat(read.madeAtMs()).isEmpty();
    assertThat(read.encode())
        .as("the copy that apply keeps, which the earlier release reads for an undo")
        .isEqualTo(Arrays.copyOf(bytes.array(), bytes.limit()));
  }

  private PartitionImage planned(List<Integer> isr, List<Integer> elr, List<Integer> lastKnownElr)
      throws SettingsException {
    var kafkas =
        new PartitionImage(
            ALL,
            List.of(),
            isr,
            elr,
            lastKnownElr,
            List.of(),
            List.of(),
            1,
            7,
            7,
            List.of(),
            IsrTrust.FULL);
    return plan(kafkas, Map.of()).image().partition(Uuid.ONE_UUID, 0).orElseThrow();
  }

  private Plan plan(PartitionImage partition, Map<String, String> settings)
      throws SettingsException {
    var kafka =
        new KafkaMetadata(
            "cluster",
            new KafkaMetadata.Position(1, 1),
            Map.of(),
            List.of(new KafkaMetadata.Topic("t", Optional.of(Uuid.ONE_UUID), Map.of(0, partition))),
            Map.of(TOPIC, settings),
            Map.of(),
            0,
            new KafkaMetadata.Security(List.of(), Map.of(), Map.of(), List.of()),
            Map.of());
    return Planner.plan(world, kafka, NodeFile.of(SettingCatalog.of(), Map.of()), findings);
  }
}
