package io.barnabas.takeover;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.Segment;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.takeover.directory.KafkaDirectory;
import io.barnabas.takeover.plan.NodeFile;
import io.barnabas.takeover.plan.Plan;
import io.barnabas.takeover.source.KraftLog;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.LeaderChangeMessage;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * The files of three stopped KRaft nodes with both roles, on one simulated disk. All have the first
 * {@link #RECORDS} records of the partition t-0.
 */
final class StoppedKafka {
  static final String CLUSTER_ID = "7sQm0Jx1R3KXbM4nYc2dEg";
  static final Uuid TOPIC_ID = new Uuid(7, 7);
  static final List<Integer> ALL = List.of(1, 2, 3);
  static final int RECORDS = 10;
  static final String VOTERS = "1@kafka1:9093,2@kafka2:9093,3@kafka3:9093";

  final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);

  /** The settings that the files of all nodes share. */
  final Map<String, String> settings = new HashMap<>(Map.of("controller.quorum.voters", VOTERS));

  private long metadataOffset;
  private int metadataEpoch = 1;

  interface Step<T> {
    T on(NodeFile file) throws IOException;
  }

  StoppedKafka() throws IOException {
    for (int id : ALL) {
      disk.createDirectories(data(id).resolve(KraftLog.FOLDER));
      AtomicFiles.replace(disk, data(id).resolve(KraftLog.FOLDER).resolve("quorum-state"), "");
      AtomicFiles.replace(disk, data(id).resolve(KafkaDirectory.CLEAN_STOP), "");
      AtomicFiles.replace(
          disk,
          data(id).resolve("meta.properties"),
          "version=1\nnode.id=%s\ncluster.id=%s\n".formatted(id, CLUSTER_ID));
      Path folder = data(id).resolve("t-0");
      writeSegment(folder, 0, RECORDS, 0);
      AtomicFiles.replace(disk, folder.resolve(EpochCache.FILE), "0\n1\n0 0\n");
    }
    for (int id : ALL) {
      log(ALL, new RegisterBrokerRecord().setBrokerId(id).setBrokerEpoch(id));
    }
    log(ALL, new TopicRecord().setName("t").setTopicId(TOPIC_ID));
    log(
        ALL,
        new PartitionRecord()
            .setPartitionId(0)
            .setLeaderEpoch(0)
            .setTopicId(TOPIC_ID)
            .setReplicas(ALL)
            .setIsr(ALL)
            .setLeader(1));
  }

  static Path data(int id) {
    return Path.of("/data-" + id);
  }

  /** Appends a metadata record to the logs of some nodes. */
  void log(List<Integer> nodes, ApiMessage message) throws IOException {
    var record = new ApiMessageAndVersion(message, (short) 0);
    var cache = new ObjectSerializationCache();
    ByteBuffer value = ByteBuffer.allocate(MetadataRecordSerde.INSTANCE.recordSize(record, cache));
    MetadataRecordSerde.INSTANCE.write(record, cache, new ByteBufferAccessor(value));
    log(
        nodes,
        MemoryRecords.withRecords(
            metadataOffset, Compression.NONE, metadataEpoch, new SimpleRecord(value.array())));
  }

  /** Begins a new epoch in one node's metadata log. */
  void elect(int id) throws IOException {
    var message = new LeaderChangeMessage().setLeaderId(id);
    log(
        List.of(id),
        MemoryRecords.withLeaderChangeMessage(
            metadataOffset, 0, ++metadataEpoch, ByteBuffer.allocate(256), message));
  }

  /** Gives the next record the offset of the last, for a node that has not got that one. */
  void forgetLastRecord() {
    metadataOffset--;
  }

  /** Makes the quorum dynamic, with the voters of {@link #VOTERS}. */
  void logVoters() throws IOException {
    VotersRecord record = new VotersRecord();
    for (int id : ALL) {
      var voter = new VotersRecord.Voter().setVoterId(id);
      voter
          .endpoints()
          .add(
              new VotersRecord.Endpoint()
                  .setName("CONTROLLER")
                  .setHost("kafka" + id)
                  .setPort(9093));
      record.voters().add(voter);
    }
    log(
        ALL,
        MemoryRecords.withVotersRecord(
            metadataOffset, 0, metadataEpoch, ByteBuffer.allocate(1024), record));
  }

  private void log(List<Integer> nodes, MemoryRecords batch) throws IOException {
    for (int id : nodes) {
      append(data(id).resolve(KraftLog.FOLDER).resolve(Segment.name(0, ".log")), batch);
    }
    metadataOffset++;
  }

  /** Appends the records of a range of offsets to the segment that begins there. */
  void writeSegment(Path folder, int fromOffset, int endOffset, int epoch) throws IOException {
    disk.createDirectories(folder);
    Path segment = folder.resolve(Segment.name(fromOffset, ".log"));
    disk.openForAppend(segment).close();
    for (int offset = fromOffset; offset < endOffset; offset++) {
      var record = new SimpleRecord(new byte[1]);
      append(segment, MemoryRecords.withRecords(offset, Compression.NONE, epoch, record));
    }
  }

  private void append(Path path, MemoryRecords batch) throws IOException {
    try (DiskFile file = disk.openForAppend(path)) {
      file.append(batch.buffer());
    }
  }

  /** Replaces a node's disk by an empty one. */
  void loseDisk(int id) throws IOException {
    disk.rename(data(id), Path.of("/lost"));
    disk.createDirectories(data(id));
  }

  <T> T on(int id, Step<T> step) {
    Map<String, String> given = new HashMap<>(settings);
    given.put("node.id", Integer.toString(id));
    given.put("log.dirs", data(id).toString());
    given.putIfAbsent(
        "listeners", "PLAINTEXT://kafka%s:9092,CONTROLLER://kafka%1$s:9093".formatted(id));
    return world.call(() -> step.on(NodeFile.of(SettingCatalog.of(), given)));
  }

  Outcome check(int id, int... copies) {
    return on(id, file -> new Takeover(world, file).check(sources(copies)));
  }

  Takeover.Planned plan(int id, int... copies) {
    return on(id, file -> new Takeover(world, file).plan(sources(copies)));
  }

  /** Applies a plan that has made the way through its file. */
  Outcome apply(int id, Plan plan, boolean acceptsMissing) {
    Path path = Path.of("/takeover.plan");
    return on(
        id,
        file -> {
          AtomicFiles.replace(disk, path, ByteBuffer.wrap(plan.encode()));
          return new Takeover(world, file).apply(Plan.read(disk, path), acceptsMissing);
        });
  }

  KeptFiles.Undo undo(int id) {
    return on(id, file -> new KeptFiles(disk, file).undo(false));
  }

  private static Takeover.Sources sources(int... copies) {
    return new Takeover.Sources(
        IntStream.of(copies).mapToObj(StoppedKafka::data).toList(), List.of());
  }
}
