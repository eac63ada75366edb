package io.barnabas.quorum.ratis.rpc;

import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import io.barnabas.quorum.ratis.storage.CommittedEntry;
import io.barnabas.quorum.ratis.storage.Generation;
import io.barnabas.quorum.ratis.storage.LogEnd;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/**
 * The requests and responses that nodes exchange besides Raft, to find their cluster and to join or
 * leave its quorum.
 */
public sealed interface MembershipMessage {
  int VERSION = 2;

  /** The maximum length of a list of members in a message. A longer list is rejected as invalid. */
  int MAX_MEMBERS = 10_000;

  enum Kind {
    /** Asks for the node's cluster, role and log. */
    GREET,
    /** Announces that a voter has started, so that the recipient reconnects to it at once. */
    HERE,
    /**
     * Requests to become an observer or a voter, possibly replacing the same node's voter with its
     * former disk.
     */
    JOIN,
    /** Requests the leader to remove a voter. */
    REMOVE
  }

  /**
   * The last entry that a member has committed, for the leader to compare with its log.
   *
   * @param isKnownConflict whether a leader has lacked it before
   */
  record Claim(CommittedEntry entry, boolean isKnownConflict) {}

  /**
   * The result of comparing a member's last committed entry, its {@link Claim}, with the leader's
   * log.
   */
  enum Comparison {
    /** There was no claim, or the node does not lead, or its release does not compare. */
    NONE,
    /** The leader has the entry, or has purged its log beyond it. */
    NO_CONFLICT,
    /** The leader lacks the entry. */
    CONFLICT
  }

  /**
   * A request from one node to another about its cluster or the quorum's members.
   *
   * @param clusterId the requesting node's cluster, if it has one
   * @param member the member that the request is about
   * @param vote whether the member asks to become a voter
   * @param generation the generation that the requesting node belongs to, if it has a cluster
   * @param invited whether the member was invited to become a voter when the cluster was
   *     bootstrapped
   */
  record MembershipQuery(
      Kind kind,
      Optional<UUID> clusterId,
      QuorumMember member,
      boolean vote,
      Optional<Generation> generation,
      boolean invited,
      Optional<Claim> claim)
      implements MembershipMessage {
    /**
     * Creates a request from a node that has no cluster, or whose cluster was never
     * re-bootstrapped.
     */
    public MembershipQuery(Kind kind, Optional<UUID> clusterId, QuorumMember member, boolean vote) {
      this(
          kind, clusterId, member, vote, clusterId.map(Generation::first), false, Optional.empty());
    }

    public static MembershipQuery of(Kind kind, ClusterFile cluster, QuorumMember member) {
      return new MembershipQuery(
          kind,
          Optional.of(cluster.clusterId()),
          member,
          false,
          Optional.of(cluster.generation()),
          false,
          Optional.empty());
    }

    /**
     * Returns a copy of this request that claims to come from the given generation of the cluster.
     */
    public MembershipQuery withGeneration(Generation other) {
      return new MembershipQuery(kind, clusterId, member, vote, Optional.of(other), invited, claim);
    }

    /**
     * Returns a copy of this request that also asks to become a voter. The argument says whether
     * the node was invited to.
     */
    public MembershipQuery withVote(boolean promised) {
      return new MembershipQuery(kind, clusterId, member, true, generation, promised, claim);
    }

    /**
     * Returns a copy of this request that also asks the leader to compare the given committed entry
     * with its log.
     */
    public MembershipQuery withClaim(Claim own) {
      return new MembershipQuery(
          kind, clusterId, member, vote, generation, invited, Optional.of(own));
    }
  }

  /**
   * A node's response to any membership request, which describes its own state.
   *
   * @param clusterId empty if the node belongs to no cluster yet
   * @param logEnd the end of its Raft log
   * @param refusal why it did not execute the request, or why it objects to bootstrapping a new
   *     cluster; otherwise empty
   * @param standing its generation and status in its cluster, if it has one
   */
  record Response(
      Optional<UUID> clusterId,
      QuorumMember self,
      boolean leads,
      LogEnd logEnd,
      List<QuorumMember> voters,
      List<QuorumMember> listeners,
      String refusal,
      Optional<MembershipStatus> standing,
      Comparison comparison)
      implements MembershipMessage {
    public Response {
      voters = List.copyOf(voters);
      listeners = List.copyOf(listeners);
    }

    /**
     * Returns a copy of this response with the result of comparing the requester's committed entry
     * with the leader's log.
     */
    public Response withComparison(Comparison result) {
      return new Response(
          clusterId, self, leads, logEnd, voters, listeners, refusal, standing, result);
    }

    /**
     * Returns whether the responding node has finished its startup checks and takes part in its
     * cluster's quorum.
     */
    public boolean isSettled() {
      return standing.filter(MembershipStatus::settled).isPresent();
    }

    /** Whether the node's directory is a copy that was not compared with the others yet. */
    public boolean isRestored() {
      return standing.filter(MembershipStatus::restored).isPresent();
    }

    /** Returns whether the responding node belongs to the given generation of its cluster. */
    public boolean belongsToGeneration(Generation generation) {
      return standing.filter(its -> its.generation().equals(generation)).isPresent();
    }
  }

  static byte[] encode(MembershipMessage message) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(VERSION);
      switch (message) {
        case MembershipQuery query -> {
          out.writeUTF(query.kind().name());
          writeId(out, query.clusterId());
          writeMember(out, query.member());
          out.writeBoolean(query.vote());
          // What follows is not read by releases up to 0.1.
          out.writeBoolean(query.generation().isPresent());
          if (query.generation().isPresent()) {
            writeGeneration(out, query.generation().get());
          }
          out.writeBoolean(query.invited());
          // Releases that do not compare logs ignore what follows.
          if (query.claim().isPresent()) {
            writeClaim(out, query.claim().get());
          }
        }
        case Response response -> {
          writeId(out, response.clusterId());
          writeMember(out, response.self());
          out.writeBoolean(response.leads());
          out.writeLong(response.logEnd().term());
          out.writeLong(response.logEnd().index());
          writeMembers(out, response.voters());
          writeMembers(out, response.listeners());
          out.writeUTF(response.refusal());
          // What follows is not read by releases up to 0.1.
          out.writeBoolean(response.standing().isPresent());
          if (response.standing().isPresent()) {
            writeStanding(out, response.standing().get());
          }
          if (response.comparison() != Comparison.NONE) {
            out.writeBoolean(response.comparison() == Comparison.CONFLICT);
          }
        }
      }
    } catch (IOException e) {
      throw new IllegalArgumentException(e);
    }
    return bytes.toByteArray();
  }

  static MembershipQuery decodeQuery(byte[] bytes) throws IOException {
    DataInputStream in = open(bytes);
    String kind = in.readUTF();
    try {
      MembershipQuery plain =
          new MembershipQuery(Kind.valueOf(kind), readId(in), readMember(in), in.readBoolean());
      if (in.available() == 0) {
        return plain;
      }
      Optional<Generation> generation =
          in.readBoolean() ? Optional.of(readGeneration(in)) : Optional.empty();
      return new MembershipQuery(
          plain.kind(),
          plain.clusterId(),
          plain.member(),
          plain.vote(),
          generation,
          in.readBoolean(),
          in.available() == 0 ? Optional.empty() : Optional.of(readClaim(in)));
    } catch (IllegalArgumentException e) {
      throw new IOException("Unknown request " + kind, e);
    }
  }

  static Response decodeResponse(byte[] bytes) throws IOException {
    DataInputStream in = open(bytes);
    Optional<UUID> clusterId = readId(in);
    return new Response(
        clusterId,
        readMember(in),
        in.readBoolean(),
        new LogEnd(in.readLong(), in.readLong()),
        readMembers(in),
        readMembers(in),
        in.readUTF(),
        readStanding(in, clusterId),
        readComparison(in));
  }

  private static Comparison readComparison(DataInputStream in) throws IOException {
    if (in.available() == 0) {
      return Comparison.NONE;
    }
    return in.readBoolean() ? Comparison.CONFLICT : Comparison.NO_CONFLICT;
  }

  private static void writeClaim(DataOutputStream out, Claim claim) throws IOException {
    CommittedEntry entry = claim.entry();
    out.writeLong(entry.term());
    out.writeLong(entry.index());
    out.writeBoolean(entry.checksum().isPresent());
    if (entry.checksum().isPresent()) {
      out.writeInt(entry.checksum().getAsInt());
    }
    out.writeBoolean(claim.isKnownConflict());
  }

  private static Claim readClaim(DataInputStream in) throws IOException {
    long term = in.readLong();
    long index = in.readLong();
    OptionalInt checksum = in.readBoolean() ? OptionalInt.of(in.readInt()) : OptionalInt.empty();
    return new Claim(new CommittedEntry(term, index, checksum), in.readBoolean());
  }

  private static Optional<MembershipStatus> readStanding(
      DataInputStream in, Optional<UUID> clusterId) throws IOException {
    if (in.available() == 0) {
      return clusterId.map(MembershipStatus::assumedForOldRelease);
    }
    if (!in.readBoolean()) {
      return Optional.empty();
    }
    Generation generation = readGeneration(in);
    boolean settled = in.readBoolean();
    boolean restored = in.readBoolean();
    List<Integer> invited = new ArrayList<>();
    for (int left = count(in); left > 0; left--) {
      invited.add(in.readInt());
    }
    return Optional.of(new MembershipStatus(generation, settled, restored, invited));
  }

  private static void writeStanding(DataOutputStream out, MembershipStatus standing)
      throws IOException {
    writeGeneration(out, standing.generation());
    out.writeBoolean(standing.settled());
    out.writeBoolean(standing.restored());
    out.writeInt(standing.invited().size());
    for (int node : standing.invited()) {
      out.writeInt(node);
    }
  }

  private static void writeGeneration(DataOutputStream out, Generation generation)
      throws IOException {
    out.writeInt(generation.number());
    writeUuid(out, generation.group());
  }

  private static Generation readGeneration(DataInputStream in) throws IOException {
    return new Generation(in.readInt(), readUuid(in));
  }

  private static DataInputStream open(byte[] bytes) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
    int version = in.readUnsignedByte();
    if (version != VERSION) {
      throw new IOException("Version %s of the quorum's messages is not known".formatted(version));
    }
    return in;
  }

  private static void writeId(DataOutputStream out, Optional<UUID> id) throws IOException {
    out.writeBoolean(id.isPresent());
    if (id.isPresent()) {
      writeUuid(out, id.get());
    }
  }

  private static Optional<UUID> readId(DataInputStream in) throws IOException {
    return in.readBoolean() ? Optional.of(readUuid(in)) : Optional.empty();
  }

  private static void writeUuid(DataOutputStream out, UUID id) throws IOException {
    out.writeLong(id.getMostSignificantBits());
    out.writeLong(id.getLeastSignificantBits());
  }

  private static UUID readUuid(DataInputStream in) throws IOException {
    return new UUID(in.readLong(), in.readLong());
  }

  private static void writeMember(DataOutputStream out, QuorumMember member) throws IOException {
    out.writeInt(member.nodeId());
    writeUuid(out, member.directoryId());
    out.writeUTF(member.host());
    out.writeInt(member.port());
  }

  private static QuorumMember readMember(DataInputStream in) throws IOException {
    return new QuorumMember(in.readInt(), readUuid(in), in.readUTF(), in.readInt());
  }

  private static void writeMembers(DataOutputStream out, List<QuorumMember> members)
      throws IOException {
    out.writeInt(members.size());
    for (QuorumMember member : members) {
      writeMember(out, member);
    }
  }

  private static List<QuorumMember> readMembers(DataInputStream in) throws IOException {
    List<QuorumMember> members = new ArrayList<>();
    for (int left = count(in); left > 0; left--) {
      members.add(readMember(in));
    }
    return members;
  }

  private static int count(DataInputStream in) throws IOException {
    int count = in.readInt();
    if (count < 0 || count > MAX_MEMBERS) {
      throw new IOException("A list of " + count + " members");
    }
    return count;
  }
}
