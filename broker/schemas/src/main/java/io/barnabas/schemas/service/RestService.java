package io.barnabas.schemas.service;

import io.barnabas.api.audit.Change;
import io.barnabas.net.Access;
import io.barnabas.net.Client;
import io.barnabas.reports.schemas.SchemaResponse;
import io.barnabas.schemas.rest.ErrorCode;
import io.barnabas.schemas.rest.Outcome;
import io.barnabas.schemas.rest.RestException;
import io.barnabas.schemas.rest.RestRequest;
import io.barnabas.schemas.rest.Routes;
import io.barnabas.schemas.rest.Target;
import io.barnabas.schemas.topic.Decider;
import io.barnabas.schemas.topic.RegistryNode;
import io.barnabas.schemas.topic.SchemaWrite;
import io.barnabas.schemas.topic.Snapshot;
import io.barnabas.schemas.topic.TopicFollower;
import io.barnabas.schemas.topic.WriteForwarder;
import io.barnabas.world.RareLog;
import io.barnabas.world.concurrent.BoundedExecutor;
import io.barnabas.world.concurrent.BoundedExecutor.Limits;
import io.barnabas.world.concurrent.Defects;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a registry request on any node. The request is first evaluated on this node's copy of the
 * registry, so reads, errors and schemas that already exist need no write; changes are forwarded to
 * the leader of {@code _schemas}. Thread-safe; blocks the calling thread.
 */
public final class RestService {
  private static final Logger LOG = LoggerFactory.getLogger(RestService.class);

  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(640);

  /**
   * A change that is this far past its deadline is not sent to the leader, because a request over
   * the Kafka protocol has timed out by then.
   */
  private static final long MAX_LATE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long MAX_QUEUED_NANOS = TimeUnit.SECONDS.toNanos(3);

  /**
   * The Kafka API under which registry requests are authorized and audited. DescribeCluster is the
   * request that carries registry operations.
   */
  private static final ApiKeys API = ApiKeys.DESCRIBE_CLUSTER;

  /**
   * An outcome on this node's copy.
   *
   * @param request for the subject whose ACLs were checked, which is the target of an alias
   */
  private record Decision(RestRequest request, Outcome outcome) {}

  private final RegistryNode node;
  private final TopicFollower follower;
  private final Decider decider;
  private final WriteForwarder forwarder;
  private final BoundedExecutor quickExecutor;

  /** Parsing may take seconds, so the requests that need none do not wait behind it. */
  private final BoundedExecutor parsingExecutor;

  private final RareLog defects;

  public RestService(
      RegistryNode node, TopicFollower follower, Decider decider, WriteForwarder forwarder) {
    this.node = node;
    this.follower = follower;
    this.decider = decider;
    this.forwarder = forwarder;
    quickExecutor =
        new BoundedExecutor(node.world(), "barnabas-schemas-decide", Limits.ofThreads(() -> 2));
    parsingExecutor =
        new BoundedExecutor(node.world(), "barnabas-schemas-parse", Limits.ofThreads(() -> 2));
    defects = new RareLog(node.world().clock(), TimeUnit.MINUTES.toNanos(1), 16);
  }

  /**
   * Serves a request and returns its response. Errors become error responses, not exceptions.
   *
   * @param client a client whose origin is the schema registry
   * @param timeoutNanos how long temporary failures, such as a failover, are retried
   */
  public SchemaResponse serve(RestRequest request, Client client, long timeoutNanos) {
    try {
      return withRetries(Routes.find(request), client, nanoTime() + timeoutNanos).response();
    } catch (RestException e) {
      return e.response();
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      if (defects.isDue(e.getClass().getName())) {
        LOG.error("A defect: a request to the schema registry has failed", e);
      }
      return ErrorCode.DEFECT
          .because("The schema registry has failed. See the node's log.")
          .response();
    }
  }

  private Outcome withRetries(Target target, Client client, long deadlineNanos) {
    // A repeated deletion would find nothing, or delete the version before the latest.
    boolean isIdempotent = !target.request().http().method().equals("DELETE");
    Optional<RestException> unknownOutcome = Optional.empty();
    for (long pauseNanos = MIN_PAUSE_NANOS;
        ;
        pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS)) {
      try {
        return attempt(target, client, deadlineNanos);
      } catch (RestException e) {
        if (e.code() == ErrorCode.OUTCOME_UNKNOWN && isIdempotent) {
          unknownOutcome = Optional.of(e);
        } else if (e.code() == ErrorCode.OUTCOME_UNKNOWN && target.namesLatest()) {
          // Do not respond with status 503: clients would retry, and delete another version.
          throw ErrorCode.INVALID_REQUEST.because(
              "The latest version may or may not be deleted. Look, and delete by its number.");
        } else if (e.code() != ErrorCode.UNAVAILABLE) {
          throw e;
        }
        if (nanoTime() + pauseNanos - deadlineNanos > 0 || follower.isStopped()) {
          throw unknownOutcome.orElse(e);
        }
      }
      node.world().threads().sleep(pauseNanos);
    }
  }

  private Outcome attempt(Target target, Client client, long deadlineNanos) {
    Access access = node.admission().access(client, API);
    Decision decision;
    try {
      decision =
          tryLocalLookupById(target, access)
              .map(fixed -> new Decision(target.request(), fixed))
              .orElseGet(() -> decide(target, access));
    } catch (RestException e) {
      requireVerdicts(access);
      throw e;
    }
    requireVerdicts(access);
    Outcome local = decision.outcome();
    if (local.change().isEmpty()) {
      return local;
    }
    if (nanoTime() - deadlineNanos > MAX_LATE_NANOS) {
      throw ErrorCode.UNAVAILABLE.because("The request has waited for too long. Try again.");
    }
    try {
      Outcome written =
          forwarder.write(new SchemaWrite(decision.request(), Optional.of(client.heapLimitKey())));
      written.change().ifPresent(change -> audit(client, change, Errors.NONE));
      // Catch up, so that this node's next response includes the change even if the leader fails
      // now.
      var _ = follower.catchUpOrLastSnapshot();
      return written;
    } catch (RestException e) {
      if (e.code() == ErrorCode.OUTCOME_UNKNOWN) {
        audit(client, local.change().get(), Errors.REQUEST_TIMED_OUT);
      }
      throw e;
    }
  }

  /** Throws if an authorizer plug-in has failed, which the endpoint has seen as a denial. */
  private static void requireVerdicts(Access access) {
    if (access.failure().isPresent()) {
      throw ErrorCode.UNAVAILABLE.because("The authorizer gives no verdict. Try again.");
    }
  }

  /**
   * Serves a lookup by ID or GUID directly from the local copy if its result can never change;
   * otherwise returns empty. Consumers' lookups thus wait neither for the leader nor behind other
   * requests.
   */
  private Optional<Outcome> tryLocalLookupById(Target target, Access access) {
    try {
      return follower
          .loaded()
          .filter(_ -> target.readsOneSchema())
          .flatMap(state -> decider.decideWithoutParsing(target, state, access))
          .filter(Outcome::isFixed);
    } catch (RestException _) {
      return Optional.empty();
    }
  }

  /**
   * Evaluates a request on a recent snapshot. If it fails with an error that a newer state could
   * avoid, above all 404, it is evaluated again on a snapshot that is confirmed to be current.
   */
  private Decision decide(Target target, Access access) {
    Snapshot recent = follower.recentSnapshot();
    try {
      return decide(target, recent, access);
    } catch (RestException e) {
      if (!e.code().dependsOnState()) {
        throw e;
      }
      Snapshot confirmed = follower.confirmedSnapshot();
      if (confirmed.topicId().equals(recent.topicId())
          && confirmed.leaderEpoch() == recent.leaderEpoch()
          && confirmed.offset() == recent.offset()) {
        throw e;
      }
      return decide(target, confirmed, access);
    }
  }

  private Decision decide(Target sent, Snapshot state, Access access) {
    Target target = Routes.followingAlias(sent, state.registry());
    long deadlineNanos = nanoTime() + MAX_QUEUED_NANOS;
    Outcome outcome =
        computeOn(
                quickExecutor,
                deadlineNanos,
                () -> decider.decideWithoutParsing(target, state, access))
            .orElseGet(() ->
                computeOn(
                    parsingExecutor, deadlineNanos, () -> decider.decide(target, state, access)));
    return new Decision(target.request(), outcome);
  }

  /**
   * Runs a task on a platform thread and waits for it, because a virtual thread that computes would
   * delay Kafka clients. A task that begins after its deadline fails at once.
   */
  private <T> T computeOn(BoundedExecutor executor, long deadlineNanos, Supplier<T> task) {
    CompletableFuture<T> result =
        executor.submit(() -> {
          if (nanoTime() - deadlineNanos > 0) {
            throw ErrorCode.UNAVAILABLE.because("Too many requests wait. Try again.");
          }
          return task.get();
        });
    try {
      return result.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private void audit(Client client, Change change, Errors outcome) {
    node.audit()
        .logChanges(
            client,
            API,
            List.of(new Change(change.deed(), change.what(), change.detail(), outcome)));
  }

  private long nanoTime() {
    return node.world().clock().nanoTime();
  }
}
