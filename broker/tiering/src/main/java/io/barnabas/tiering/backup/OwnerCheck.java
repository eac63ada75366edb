package io.barnabas.tiering.backup;

import io.barnabas.api.Futures;
import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.api.audit.Auditor;
import io.barnabas.api.audit.Change;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.reports.tiering.BucketOwnerQuery;
import io.barnabas.reports.tiering.BucketOwnerReport;
import io.barnabas.reports.tiering.BucketOwnerReport.Owner;
import io.barnabas.reports.tiering.ClaimBucketRequest;
import io.barnabas.tiering.state.BucketOwnership;
import io.barnabas.tiering.state.BucketOwnership.Foreign;
import io.barnabas.tiering.state.BucketOwnership.Owned;
import io.barnabas.tiering.state.BucketOwnership.Unchecked;
import io.barnabas.tiering.state.BucketOwnership.Unconfirmed;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.tiering.state.OwnerToken;
import io.barnabas.tiering.state.SegmentSettings;
import io.barnabas.tiering.state.SharedStore;
import io.barnabas.tiering.state.StoreFailures;
import io.barnabas.tiering.state.TieringNode;
import io.barnabas.world.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the newest {@link OwnerToken} in the bucket with those in the metadata, and so sets this
 * node's {@link BucketOwnership}. The active controller also writes a new token in each backup
 * interval. It draws one only when the bucket has the previous one, so after a failover or a late
 * write the newest token is still one of the two that the metadata has.
 *
 * <p>One thread calls {@link #check}; the other methods are thread-safe.
 */
public final class OwnerCheck {
  private static final Logger LOG = LoggerFactory.getLogger(OwnerCheck.class);
  private static final int QUORUM_TIMEOUT_MS = 5_000;

  /**
   * The number of backup intervals that a newly started node watches for a foreign token. A running
   * cluster writes a token within that time.
   */
  private static final int WATCHED_INTERVALS = 2;

  /**
   * The number of backup intervals without a new token after which another cluster may be gone, and
   * its folder can be claimed.
   */
  private static final int MISSED_INTERVALS = 3;

  /** The metadata's tokens at the end of this process's first check, which may have been slow. */
  private record FirstCheck(List<OwnerToken> known, long atNanos) {}

  private final TieringNode node;
  private final Backups backups;
  private final SharedStore store;
  private final BucketOwnership ownership;
  private final Clock clock;
  private final long intervalNanos;

  /** The foreign token whose cluster an operator has declared gone. */
  private volatile Optional<OwnerToken> claimed = Optional.empty();

  // Used only by the checking thread.
  private Optional<FirstCheck> first = Optional.empty();
  private OptionalLong dueNanos = OptionalLong.empty();

  public OwnerCheck(
      TieringNode node, Backups backups, SharedStore store, BucketOwnership ownership) {
    this.node = node;
    this.backups = backups;
    this.store = store;
    this.ownership = ownership;
    clock = node.world().clock();
    intervalNanos =
        Math.max(
            node.nanosOf(SegmentSettings.BACKUP_INTERVAL_MS),
            node.nanosOf(SegmentSettings.TASK_INTERVAL_MS));
  }

  /**
   * Checks which cluster owns the bucket's folder, and renews the token if this one does. Throws
   * while another cluster owns it. Returns false if no check was due.
   */
  public boolean check() throws IOException {
    Optional<String> namespace = Namespaces.of(node.image());
    long nowNanos = clock.nanoTime();
    if (namespace.isEmpty() || dueNanos.stream().anyMatch(due -> nowNanos - due < 0)) {
      return false;
    }
    List<OwnerToken> stored = determineOwner(namespace.get(), nowNanos);
    if (ownership.verdict() instanceof Foreign foreign) {
      if (!claimed.equals(Optional.of(foreign.token())) || !node.controller().isActive()) {
        throw new IOException(foreign.reason());
      }
      takeOver(namespace.get(), stored);
    } else if (ownership.isOwner() && (!node.controller().isActive() || store.isShared())) {
      renewToken(namespace.get(), stored);
      dueNanos = OptionalLong.of(nowNanos + intervalNanos);
    }
    return true;
  }

  /**
   * Determines and records which cluster owns the namespace. Returns the owner tokens in the
   * bucket, the newest last.
   */
  private List<OwnerToken> determineOwner(String namespace, long nowNanos) throws IOException {
    try {
      List<OwnerToken> stored = listTokens(namespace);
      if (first.isEmpty() || isForeign(stored, OwnerToken.knownIn(node.image()))) {
        // This node's image may lack tokens that its own cluster has written.
        StoreFailures.await(
            Futures.within(node.world(), QUORUM_TIMEOUT_MS, node.controller().readBarrier()));
      }
      List<OwnerToken> known = OwnerToken.knownIn(node.image());
      first = first.or(() -> Optional.of(new FirstCheck(known, clock.nanoTime())));
      ownership.set(verdict(stored, known, nowNanos));
      return stored;
    } catch (IOException e) {
      if (ownership.verdict() instanceof Unchecked) {
        ownership.set(new Unchecked(Optional.of(StoreFailures.reason(e))));
      }
      throw e;
    }
  }

  private static boolean isForeign(List<OwnerToken> stored, List<OwnerToken> known) {
    return !stored.isEmpty() && stored.getLast().isForeignTo(known);
  }

  /**
   * Decides from the tokens whether this cluster owns the namespace. A cluster started from a fresh
   * copy of the disks still knows the newest token. So on a node that has just started, ownership
   * is unconfirmed until its own cluster generates a token, or the original has had the time to do
   * so.
   */
  private BucketOwnership.Verdict verdict(
      List<OwnerToken> stored, List<OwnerToken> known, long nowNanos) {
    if (isForeign(stored, known)) {
      return new Foreign(
          stored.getLast(),
          ownership.verdict() instanceof Foreign before ? before.sinceNanos() : nowNanos);
    }
    FirstCheck start = first.orElseThrow();
    boolean isConfirmed =
        stored.isEmpty()
            || !known.equals(start.known())
            || (nowNanos - start.atNanos()) / WATCHED_INTERVALS >= intervalNanos;
    return isConfirmed ? new Owned() : new Unconfirmed();
  }

  /**
   * On the active controller, writes the metadata's newest owner token to the bucket if it is
   * missing there, or else generates and writes a new one.
   */
  private void renewToken(String namespace, List<OwnerToken> stored) throws IOException {
    if (!node.controller().isActive() || !ReleaseLevels.hasBucketFacts(node.image())) {
      return;
    }
    List<OwnerToken> known = OwnerToken.knownIn(node.image());
    boolean isWritten = known.isEmpty() || stored.contains(known.getLast());
    write(namespace, isWritten ? commitNewToken(known, stored) : known.getLast(), stored);
  }

  /**
   * Generates the successor of the bucket's newest owner token and commits it to the metadata.
   * Throws if the metadata's tokens have changed meanwhile.
   */
  private OwnerToken commitNewToken(List<OwnerToken> known, List<OwnerToken> stored)
      throws IOException {
    List<OwnerToken> tokens = new ArrayList<>(stored.reversed().stream().limit(1).toList());
    long number = tokens.isEmpty() ? 0 : tokens.getFirst().number() + 1;
    tokens.add(
        new OwnerToken(number, clock.wallTimeMillis(), node.world().randomness().nextLong()));
    Command<Boolean> remember =
        (image, _) ->
            OwnerToken.knownIn(image).equals(known)
                    && image.topicByName(RemoteSegmentsTopic.NAME).isPresent()
                ? new Decision<>(List.of(OwnerToken.toMetadataRecord(tokens)), true)
                : new Decision<>(List.of(), false);
    if (!StoreFailures.await(node.controller().submit(remember, QUORUM_TIMEOUT_MS))) {
      throw new IOException("the metadata has changed during the check");
    }
    return tokens.getLast();
  }

  private void write(String namespace, OwnerToken token, List<OwnerToken> older)
      throws IOException {
    backups.store().put(prefix(namespace) + token, ByteBuffer.allocate(1));
    backups.deleteAll(older.stream().map(each -> prefix(namespace) + each).toList());
  }

  private void takeOver(String namespace, List<OwnerToken> stored) throws IOException {
    // The other cluster's backups may have higher leader epochs, and would hide this one's.
    backups.deleteStates(namespace);
    if (ReleaseLevels.hasBucketFacts(node.image())) {
      write(namespace, commitNewToken(OwnerToken.knownIn(node.image()), stored), stored);
    } else {
      for (OwnerToken token : stored) {
        backups.store().delete(prefix(namespace) + token);
      }
    }
    claimed = Optional.empty();
    LOG.warn("This cluster has taken over the folder {} in the bucket", namespace);
  }

  private static String prefix(String namespace) {
    return namespace + "/_meta/owner-";
  }

  private List<OwnerToken> listTokens(String namespace) throws IOException {
    String prefix = prefix(namespace);
    List<OwnerToken> tokens = new ArrayList<>();
    backups.forEachKey(
        prefix, key -> OwnerToken.parse(key.substring(prefix.length())).ifPresent(tokens::add));
    return tokens;
  }

  /**
   * Returns the handlers of an operator's requests to show the bucket's owner and to claim it. They
   * run on the active controller.
   */
  public List<Operation> operations() {
    OperationAcl acl = OperationAcl.onCluster(AclOperation.ALTER);
    Auditor auditor =
        (_, response, _) ->
            Stream.of(
                new Change(
                    Change.Deed.CLAIM,
                    "cluster's folder in the bucket",
                    ((DescribeClusterResponseData) response).errorCode()));
    return List.of(
        Operation.of(BucketOwnerQuery.class, acl, (_, _) -> report()).forwarded(),
        Operation.of(ClaimBucketRequest.class, acl, (_, _) -> claim())
            .forwarded()
            .audited(auditor));
  }

  private BucketOwnerReport report() {
    return switch (ownership.verdict()) {
      case Unchecked _ -> new BucketOwnerReport(Owner.UNKNOWN, OptionalLong.empty());
      case Owned _, Unconfirmed _ ->
          new BucketOwnerReport(Owner.THIS_CLUSTER, OptionalLong.empty());
      case Foreign(OwnerToken token, _) ->
          new BucketOwnerReport(Owner.OTHER_CLUSTER, OptionalLong.of(token.timeMs()));
    };
  }

  /**
   * Accepts an operator's claim of the bucket's folder, unless the other cluster has used it
   * recently. The claim names the newest token, so it is void if that cluster writes another.
   */
  private BucketOwnerReport claim() {
    if (ownership.verdict() instanceof Foreign(OwnerToken token, _)) {
      long silenceMs = MISSED_INTERVALS * TimeUnit.NANOSECONDS.toMillis(intervalNanos);
      if (Math.abs(clock.wallTimeMillis() - token.timeMs()) < silenceMs) {
        throw new InvalidRequestException(
            ("The other cluster has just used the bucket. Stop it for good, and repeat this after"
                    + " %s seconds.")
                .formatted(Math.ceilDiv(silenceMs, 1_000)));
      }
      claimed = Optional.of(token);
    }
    return report();
  }
}
