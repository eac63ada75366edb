package io.barnabas.takeover.plan;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ImageCodec;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.RecordInput;
import io.barnabas.metadata.RecordOutput;
import io.barnabas.metadata.cluster.SkippedEpochsAndIds;
import io.barnabas.settings.ClusterSettings.Voter;
import io.barnabas.takeover.source.KafkaMetadata.Position;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * A takeover plan: the initial metadata that all nodes of the cluster must share. It contains the
 * keys of the SCRAM users.
 *
 * @param position the position in Kafka's metadata up to which the image includes it
 * @param brokerEpochs the epochs of the brokers' last registrations with KRaft
 * @param hasMinimumOfFile whether min.insync.replicas comes from one broker's file
 * @param kafkaVoters the voters of Kafka's quorum if it is dynamic, by ID; otherwise none
 * @param madeAtMs when the plan was made, by that machine's clock; empty in a plan of format 1
 */
public record Plan(
    ClusterImage image,
    Position position,
    Map<Integer, Long> brokerEpochs,
    boolean hasMinimumOfFile,
    List<Voter> kafkaVoters,
    Optional<Long> madeAtMs) {
  /** The epoch of every broker in the image. */
  public static final long BROKER_EPOCH = 1;

  private static final byte[] HEADER =
      "Barnabas takeover plan 2\n".getBytes(StandardCharsets.US_ASCII);

  /**
   * The header of the old plan format. Directories that an earlier release has taken over keep such
   * a plan for an undo.
   */
  private static final byte[] FORMAT_1_HEADER =
      "Barnabas takeover plan 1\n".getBytes(StandardCharsets.US_ASCII);

  /** Returns the plan's unique name, which is the digest of its metadata image in hexadecimal. */
  public String name() {
    return HexFormat.of().toHexDigits(image.digest());
  }

  /**
   * Returns whether a leader epoch found in Kafka's log is newer than the planned state of the
   * partition, which means that Kafka has run since the plan was made.
   */
  public boolean isOlderThan(PartitionImage planned, int kafkasEpoch) {
    return SkippedEpochsAndIds.leaderEpochAfter(kafkasEpoch) > planned.leaderEpoch();
  }

  /**
   * Serializes the plan with a header and a checksum. A plan of format 1 keeps that format, so the
   * release that made it can still undo it.
   */
  public byte[] encode() {
    RecordOutput out = new RecordOutput();
    out.blob(ImageCodec.encode(image));
    out.int32(position.epoch());
    out.int64(position.offset());
    out.map(new TreeMap<>(brokerEpochs), RecordOutput::int32, RecordOutput::int64);
    out.bool(hasMinimumOfFile);
    if (madeAtMs.isPresent()) {
      out.list(kafkaVoters, Plan::writeVoter);
      out.int64(madeAtMs.get());
    }
    byte[] body = out.toByteArray();
    return ByteBuffer.allocate(HEADER.length + Integer.BYTES + body.length)
        .put(madeAtMs.isPresent() ? HEADER : FORMAT_1_HEADER)
        .putInt(checksum(body))
        .put(body)
        .array();
  }

  /** Reads a file that has the result of {@link #encode}. */
  public static Plan read(Disk disk, Path path) throws IOException {
    try (DiskFile file = disk.openForRead(path)) {
      ByteBuffer head = ByteBuffer.allocate(HEADER.length + Integer.BYTES);
      file.read(head, 0);
      ByteBuffer header = head.slice(0, HEADER.length);
      boolean isFormat1 = header.equals(ByteBuffer.wrap(FORMAT_1_HEADER));
      if (head.hasRemaining() || !(isFormat1 || header.equals(ByteBuffer.wrap(HEADER)))) {
        throw new IOException(
            path + " is not a plan from 'barnabas takeover plan' of this release");
      }
      byte[] body = new byte[Math.toIntExact(file.size() - head.capacity())];
      file.read(ByteBuffer.wrap(body), head.capacity());
      if (checksum(body) != head.getInt(HEADER.length)) {
        throw new IOException(path + " does not match its checksum. Copy the plan again");
      }
      return RecordInput.readAll(body, "A plan", in -> decode(in, isFormat1));
    }
  }

  private static Plan decode(RecordInput in, boolean isFormat1) {
    return new Plan(
        ImageCodec.decode(in.blob()),
        new Position(in.int32(), in.int64()),
        in.map(RecordInput::int32, RecordInput::int64),
        in.bool(),
        isFormat1 ? List.of() : in.list(Plan::readVoter),
        isFormat1 ? Optional.empty() : Optional.of(in.int64()));
  }

  private static void writeVoter(RecordOutput out, Voter voter) {
    out.int32(voter.nodeId());
    out.string(voter.host());
    out.int32(voter.port());
  }

  private static Voter readVoter(RecordInput in) {
    return new Voter(in.int32(), in.string(), in.int32());
  }

  private static int checksum(byte[] body) {
    CRC32C crc = new CRC32C();
    crc.update(body);
    return (int) crc.getValue();
  }
}
