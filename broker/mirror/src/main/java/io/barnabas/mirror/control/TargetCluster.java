package io.barnabas.mirror.control;

import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.control.FutureFailures;
import io.barnabas.control.identity.NewIds;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.Mirror;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.world.Signal;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * This cluster, as one mirror's loop reads and changes it. Calls block, and fail with a sentence
 * for the operator. For the loop's thread; any thread may stop it.
 */
final class TargetCluster implements AutoCloseable {
  private static final int REQUEST_TIMEOUT_MS = 10_000;
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(35);

  private final MirrorLoopContext node;
  private final Mirror mirror;
  private final int term;
  private final Signal signal;
  private final MirrorAudit audit;
  private final InternalClient.Brokers brokers;
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  TargetCluster(MirrorLoopContext node, Mirror mirror) {
    this.node = node;
    this.mirror = mirror;
    term = node.controller().leadership().epoch();
    signal = new Signal(node.world());
    audit = new MirrorAudit(node.audit(), mirror.name());
    brokers = node.client().toBrokers("barnabas-mirror-", PeerLimits.forControl());
  }

  MirrorLoopContext node() {
    return node;
  }

  Mirror mirror() {
    return mirror;
  }

  Signal signal() {
    return signal;
  }

  ClusterImage image() {
    return node.controller().image();
  }

  long nowNanos() {
    return node.world().clock().nanoTime();
  }

  Uuid newId() {
    return NewIds.generate(node.world().randomness());
  }

  /** The mirror's topics in all phases. */
  Map<Uuid, MirrorTopic> topics() {
    return image().mirrors().topicsOf(mirror.name());
  }

  /** The topic of this name, if it is one of this mirror's and not promoted. */
  Optional<MirrorTopic> readOnlyTopic(String topic) {
    ClusterImage image = image();
    return image
        .topicByName(topic)
        .flatMap(here -> image.mirrors().topic(here.id()))
        .filter(each -> each.mirror().equals(mirror.name()));
  }

  List<Note> storedNotes() {
    return image().mirrors().status(mirror.name()).notes();
  }

  boolean hasTermOf(TargetCluster other) {
    return term == other.term;
  }

  /**
   * Returns whether this node is still the active controller in the loop's term, and the mirror's
   * definition is unchanged.
   */
  boolean isCurrent() {
    return node.controller().isActive() && isCurrentIn(image());
  }

  private boolean isCurrentIn(ClusterImage image) {
    return node.controller().leadership().epoch() == term
        && image.mirrors().mirror(mirror.name()).equals(Optional.of(mirror));
  }

  /**
   * Confirms through the quorum that this loop still runs the mirror, and throws otherwise. Called
   * before changes that the quorum does not fence, such as offset commits.
   */
  void confirmCurrent() throws IOException {
    await(node.controller().readBarrier().thenApply(_ -> true));
    if (!isCurrent()) {
      throw new IOException("The mirror's definition or the active controller has changed.");
    }
  }

  /**
   * Runs a controller command, audits it, and returns its response. The command is submitted only
   * if a trial on the current image changes something.
   */
  <A> A submitAndWait(Command<A> command) throws IOException {
    Decision<A> trial = command.decide(image(), node.world().clock().wallTimeMillis());
    if (trial.records().isEmpty()) {
      return trial.response();
    }
    AtomicReference<Consumer<Errors>> auditing = new AtomicReference<>(_ -> {});
    CompletableFuture<A> committed =
        node.controller()
            .submit((image, nowMs) -> {
              if (!isCurrentIn(image)) {
                throw new NotControllerException(
                    "The mirror's definition or the active controller has changed.");
              }
              Decision<A> decision = command.decide(image, nowMs);
              auditing.set(outcome -> audit.record(image, decision.records(), outcome));
              return decision;
            });
    // The outcome is audited even if the loop has stopped waiting for it.
    var _ = committed.whenComplete((_, failure) -> auditing.get().accept(outcome(failure)));
    return await(committed);
  }

  /**
   * Returns the error to audit for a command's failure. A lost controller role is audited as a
   * timeout, because the records may have been replicated before.
   */
  private static Errors outcome(@Nullable Throwable failure) {
    Errors error = failure == null ? Errors.NONE : FutureFailures.error(failure);
    return error == Errors.NOT_CONTROLLER ? Errors.REQUEST_TIMED_OUT : error;
  }

  <R extends ApiMessage> R call(int broker, Class<R> response, int version, ApiMessage request)
      throws IOException {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    return response.cast(
        await(brokers.send(broker, api, (short) version, request, REQUEST_TIMEOUT_MS)));
  }

  <A> A await(CompletableFuture<A> future) throws IOException {
    Optional<A> result = signal.await(future, WAIT_NANOS);
    if (future.isCompletedExceptionally()) {
      throw new IOException(future.exceptionNow().getMessage(), future.exceptionNow());
    }
    return result.orElseThrow(() -> new IOException("This cluster did not respond in time."));
  }

  /**
   * Registers an action to run when the loop is stopped. It runs at once if the loop is already
   * stopped.
   */
  void onStop(Runnable action) {
    var _ = stopped.thenRun(action);
  }

  /** Stops the mirror's loop by ending all its waits. */
  void stop() {
    signal.close();
    stopped.complete(null);
  }

  @Override
  public void close() {
    stop();
    brokers.close();
  }
}
