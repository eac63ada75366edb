package io.barnabas.quorum.simulated;

import io.barnabas.quorum.CommitListener;
import io.barnabas.quorum.Leadership;
import io.barnabas.quorum.NotAppendedException;
import io.barnabas.quorum.NotLeadingException;
import io.barnabas.quorum.Quorum;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.SimulatedMachine;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One life of a member. */
final class NodeQuorum implements Quorum {
  private static final int MOST_ENTRIES_AT_ONCE = 64;

  private final SimulatedQuorum quorum;
  private final SimulatedMachine machine;
  private final Member self;
  private final Applier applier;

  /** This member's open requests to a leader, by number. */
  private final Map<Long, CompletableFuture<Long>> asked = new HashMap<>();

  private boolean started;
  private boolean closed;
  private @Nullable SimulatedLeader leading;
  private Optional<Member> leader = Optional.empty();
  private long heardNanos;
  private long electionAtNanos;
  private long lastNumber;

  NodeQuorum(SimulatedQuorum quorum, SimulatedMachine machine, Member self) {
    this.quorum = quorum;
    this.machine = machine;
    this.self = self;
    self.caughtUp(machine.clock().nanoTime());
    applier = new Applier(this, self);
  }

  SimulatedMachine machine() {
    return machine;
  }

  SimulatedQuorumOptions options() {
    return quorum.options();
  }

  boolean isOneIn(int n) {
    return quorum.oneIn(n);
  }

  long pick(DelayRange range) {
    return quorum.pick(range);
  }

  boolean isRunning() {
    return started && !hasEnded();
  }

  boolean hasEnded() {
    return closed || machine.isCrashed();
  }

  boolean wasClosed() {
    return closed;
  }

  boolean leads() {
    return leading != null;
  }

  /** The leader, as far as this node has heard. */
  Leadership view() {
    OptionalInt id = leader.map(Member::nodeId).map(OptionalInt::of).orElseGet(OptionalInt::empty);
    boolean active = leading != null && applier.applied() >= leading.beginning();
    return new Leadership(id, self.term(), active);
  }

  @Override
  public void start(CommitListener listener) {
    if (started || closed) {
      throw new IllegalStateException("Closed, or started before");
    }
    self.forgetCommits(quorum::pickUpTo);
    applier.replay(listener);
    started = true;
    waitForLeader();
    applier.start();
    tick();
  }

  private long nowNanos() {
    return machine.clock().nanoTime();
  }

  private void waitForLeader() {
    electionAtNanos = nowNanos() + quorum.pick(options().electionTimeout());
  }

  private void tick() {
    if (!isRunning()) {
      return;
    }
    SimulatedLeader term = leading;
    long patienceNanos = 2 * options().electionTimeout().maxNanos();
    if (term == null) {
      if (nowNanos() - electionAtNanos >= 0) {
        campaign(false);
      }
    } else if (nowNanos() - term.heardNanos(nowNanos()) > patienceNanos) {
      follow(self.term(), Optional.empty());
      applier.wake();
    } else {
      broadcast(term);
    }
    machine.clock().schedule(options().heartbeatNanos(), this::tick);
  }

  // --- elections

  /**
   * Asks for votes, and leads if it gets them.
   *
   * @param fsynced also of voters that hear of a leader
   */
  boolean campaign(boolean fsynced) {
    waitForLeader();
    if (self.hangs()) {
      return false;
    }
    List<Member> willing =
        quorum.voters().stream().filter(voter -> voter == self || grants(voter, fsynced)).toList();
    long nowNanos = nowNanos();
    // From here on the world is not called, so that no other node votes or leads meanwhile.
    boolean stillWilling = willing.stream().allMatch(voter -> self.isAsNewAs(voter));
    if (!isRunning()
        || !stillWilling
        || !willing.contains(self)
        || !quorum.isMajority(willing.size())) {
      return false;
    }
    int term = 1 + willing.stream().mapToInt(Member::term).max().orElse(0);
    willing.forEach(voter -> voter.vote(self, term));
    List<NodeQuorum> lives = willing.stream().flatMap(voter -> voter.running().stream()).toList();
    lives.forEach(life -> life.follow(term, Optional.empty()));
    self.log.append(LogEntry.beginning(term, self.log.lastIndex()));
    leader = Optional.of(self);
    SimulatedLeader now = new SimulatedLeader(quorum, self, self.log.lastPosition(), nowNanos);
    leading = now;
    lives.forEach(NodeQuorum::voted);
    fsync();
    broadcast(now);
    applier.wake();
    return true;
  }

  private boolean grants(Member voter, boolean fsynced) {
    return voter
        .running()
        .filter(life -> quorum.areConnected(this, life) && self.isAsNewAs(voter))
        .filter(life -> !voter.hangs())
        .filter(life -> fsynced || !life.hearsOfLeader() || quorum.oneIn(4))
        .isPresent();
  }

  private boolean hearsOfLeader() {
    return leads() || nowNanos() - heardNanos < options().electionTimeout().minNanos();
  }

  private void voted() {
    waitForLeader();
    machine.clock().schedule(0, applier::wake);
  }

  private void follow(int term, Optional<Member> newLeader) {
    if (leads() || newLeader.isPresent()) {
      self.caughtUp(nowNanos());
    }
    self.enterTerm(term);
    leader = newLeader;
    leading = null;
  }

  // --- messages

  private void broadcast(SimulatedLeader term) {
    long round = term.nextRound();
    for (Member other : quorum.members()) {
      if (other != self) {
        append(term, other, round);
      }
    }
    if (leading == term) {
      advance(term);
    }
  }

  private void append(SimulatedLeader term, Member to, long round) {
    if (leading != term) {
      return;
    }
    RaftLog log = self.log;
    long base = log.base().position();
    long before = Math.clamp(term.follower(to).next() - 1, base, log.lastPosition());
    boolean forgotten = term.follower(to).next() <= base;
    send(
        to,
        new Message.Append(
            self.term(),
            self,
            round,
            before,
            log.termAt(before),
            log.after(before, MOST_ENTRIES_AT_ONCE),
            self.committed(),
            forgotten ? self.snapshot() : Optional.empty()));
  }

  private void send(Member to, Message message) {
    Optional<NodeQuorum> life = to.running();
    if (life.isEmpty() || quorum.oneIn(options().messageLostOneIn())) {
      return;
    }
    int copies = quorum.oneIn(options().messageTwiceOneIn()) ? 2 : 1;
    for (int i = 0; i < copies && quorum.areConnected(this, life.get()); i++) {
      life.get()
          .machine
          .clock()
          .schedule(
              quorum.pick(options().messageDelay()),
              () -> {
                if (quorum.areConnected(this, life.get())) {
                  life.get().receive(message);
                }
              });
    }
  }

  private void receive(Message message) {
    switch (message) {
      case Message.Append append -> receive(append);
      case Message.Appended appended -> receive(appended);
      case Message.Ask(Member asker, long number) -> {
        CompletableFuture<Long> response = new CompletableFuture<>();
        var _ = response.thenAccept(index -> send(asker, new Message.Told(number, index)));
        read(response);
      }
      case Message.Told(long number, long index) -> {
        CompletableFuture<Long> waiting = asked.remove(number);
        if (waiting != null) {
          waiting.complete(index);
        }
      }
    }
  }

  private void receive(Message.Append append) {
    boolean accepted = false;
    if (append.term() >= self.term()) {
      follow(append.term(), Optional.of(append.leader()));
      heardNanos = nowNanos();
      waitForLeader();
      if (self.hangs()) {
        // The entries are not on this member's disk, so it does not respond.
        applier.wake();
        return;
      }
      accepted = self.take(append);
    }
    long position =
        accepted
            ? Math.max(append.before() + append.entries().size(), self.log.base().position())
            : Math.min(append.before() - 1, self.log.lastPosition());
    send(
        append.leader(),
        new Message.Appended(self.term(), append.term(), self, append.round(), accepted, position));
    applier.wake();
  }

  private void receive(Message.Appended response) {
    if (response.term() > self.term()) {
      follow(response.term(), Optional.empty());
      applier.wake();
    }
    SimulatedLeader term = leading;
    if (term == null || response.termAsked() != self.term()) {
      return;
    }
    if (term.follower(response.follower()).update(response, self.log, machine.clock())) {
      append(term, response.follower(), response.round());
    }
    if (leading == term) {
      advance(term);
    }
  }

  /** After a while, this member's disk has all entries that are in the log now. */
  void fsync() {
    long position = self.log.lastPosition();
    machine
        .clock()
        .schedule(
            quorum.pick(options().fsyncDelay()),
            () -> {
              if (self.hangs()) {
                return;
              }
              self.fsyncedUpTo(position);
              if (leading != null) {
                advance(leading);
              }
            });
  }

  /** Commits the entries that a majority has, if it may. */
  private void advance(SimulatedLeader term) {
    boolean more = self.commit(term.onMajority());
    term.serveReads();
    if (more) {
      applier.wake();
      if (leading == term) {
        broadcast(term);
      }
    }
  }

  // --- for callers

  @Override
  public CompletableFuture<Boolean> propose(long expectedIndex, byte[] entry) {
    SimulatedLeader term = leading;
    Leadership told = applier.told();
    if (!isRunning()) {
      return CompletableFuture.failedFuture(new IOException("The quorum is not running"));
    }
    if (entry.length > SimulatedQuorum.MAX_ENTRY_BYTES) {
      return CompletableFuture.failedFuture(new NotAppendedException("The entry is too long"));
    }
    if (term == null || !told.active() || told.epoch() != self.term()) {
      return CompletableFuture.failedFuture(new NotLeadingException("This node does not lead"));
    }
    if (applier.isFull()) {
      return CompletableFuture.failedFuture(new NotAppendedException("Too many entries wait"));
    }
    Content data = new Content(entry);
    CompletableFuture<Boolean> outcome = applier.add(expectedIndex, data);
    self.log.append(LogEntry.proposed(self.term(), expectedIndex, data, self.log.lastIndex()));
    fsync();
    broadcast(term);
    return outcome;
  }

  @Override
  public CompletableFuture<Long> readIndex() {
    if (!isRunning()) {
      return CompletableFuture.failedFuture(new IOException("The quorum is not running"));
    }
    CompletableFuture<Long> response = new CompletableFuture<>();
    long number = ++lastNumber;
    asked.put(number, response);
    Member to = leader.orElse(self);
    if (to == self) {
      CompletableFuture<Long> read = new CompletableFuture<>();
      var _ = read.thenAccept(index -> receive(new Message.Told(number, index)));
      read(read);
    } else {
      send(to, new Message.Ask(self, number));
    }
    machine
        .clock()
        .schedule(
            options().readTimeoutNanos(),
            () -> {
              asked.remove(number);
              response.completeExceptionally(new IOException("No leader of the quorum answered"));
            });
    return response;
  }

  /** Never completed if this node does not lead. */
  private void read(CompletableFuture<Long> response) {
    SimulatedLeader term = leading;
    if (term != null) {
      term.read(response);
      broadcast(term);
    }
  }

  @Override
  public Leadership leadership() {
    return applier.told();
  }

  @Override
  public QuorumStatus status() {
    return QuorumStatuses.status(quorum, self, applier.told(), leading, machine.clock());
  }

  @Override
  public CompletableFuture<Void> addVoter(QuorumMember member) {
    return change(() -> Membership.with(quorum, this, member));
  }

  @Override
  public CompletableFuture<Void> removeVoter(int nodeId, UUID directoryId) {
    return change(() -> Membership.without(quorum, this, nodeId, directoryId));
  }

  @Override
  public boolean transferLeadership() {
    return !leads()
        || quorum.voters().stream()
            .filter(voter -> voter != self)
            .flatMap(voter -> voter.running().stream())
            .anyMatch(other -> other.campaign(true));
  }

  private CompletableFuture<Void> change(Membership.Change change) {
    CompletableFuture<Void> made = new CompletableFuture<>();
    machine
        .clock()
        .schedule(
            quorum.pick(options().messageDelay()),
            () -> {
              try {
                change(change.voters());
                made.complete(null);
              } catch (IOException e) {
                made.completeExceptionally(e);
              }
            });
    return made;
  }

  private void change(List<Member> voters) {
    quorum.voters(voters);
    if (!voters.contains(self)) {
      follow(self.term(), Optional.empty());
    }
    applier.wake();
  }

  /** How many committed entries another member lacks; empty if that is not known. */
  OptionalInt missing(Member other) {
    if (leading == null || leading.follower(other).match() < 0) {
      return OptionalInt.empty();
    }
    long missing = self.committed() - leading.follower(other).match();
    return OptionalInt.of(Math.toIntExact(Math.max(0, missing)));
  }

  int term() {
    return self.term();
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    applier.close();
    closed = true;
    leading = null;
  }
}
