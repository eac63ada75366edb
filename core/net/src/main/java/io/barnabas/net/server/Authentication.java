package io.barnabas.net.server;

import io.barnabas.net.MalformedRequestException;
import io.barnabas.net.sasl.DelegationCredential;
import io.barnabas.net.sasl.RefusedAuthenticationException;
import io.barnabas.net.sasl.SaslExchange;
import io.barnabas.net.sasl.SaslServers;
import io.barnabas.reports.clients.FailedConnection.Cause;
import io.barnabas.world.World;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * The authentication of one connection with SASL. Until the client has proved its identity, the
 * connection serves only ApiVersions and the requests of the authentication. A client may
 * authenticate again while its other requests are under way: all responses keep their order. For
 * the connection's reading thread, unless a method says otherwise.
 */
final class Authentication {
  /**
   * A client that deletes its own user expires that user's tokens afterwards. So a connection may
   * send these requests for {@link #CLEANUP_NANOS} after its last request as an existing user.
   */
  private static final Set<Short> CLEANUP_APIS =
      Set.of(
          ApiKeys.METADATA.id,
          ApiKeys.DESCRIBE_DELEGATION_TOKEN.id,
          ApiKeys.EXPIRE_DELEGATION_TOKEN.id);

  private static final long CLEANUP_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final World world;
  private final SaslServers servers;
  private final LongTokenChecks longTokens;
  private final FailedAuthenticationDelay refusals;

  /** Hears why an authentication failed, even if the client hangs up before the response. */
  private final Consumer<String> failed;

  private volatile boolean hasFailed;
  private @Nullable SaslExchange exchange;

  /** Whether the client sends tokens without requests around them, as in handshake version 0. */
  private boolean bare;

  private volatile boolean isUnjudged;
  private int requestBytes;
  private String mechanism = "";
  private long expiresNanos;
  private boolean expires;
  private long userLastSeenNanos;
  private volatile @Nullable KafkaPrincipal principal;

  /** The delegation token of the last authentication, if it had one. */
  private Optional<DelegationCredential> delegation = Optional.empty();

  Authentication(
      World world,
      SaslServers servers,
      LongTokenChecks longTokens,
      FailedAuthenticationDelay refusals,
      Consumer<String> failed) {
    this.world = world;
    this.servers = servers;
    this.longTokens = longTokens;
    this.refusals = refusals;
    this.failed = failed;
  }

  /** The client's proven identity; empty before its first authentication. For any thread. */
  Optional<KafkaPrincipal> principal() {
    return Optional.ofNullable(principal);
  }

  /** Whether the client has proved its identity. For any thread. */
  boolean isComplete() {
    return principal != null;
  }

  /** Whether the next frame is a token without a request around it. */
  boolean takesBareToken() {
    return bare;
  }

  /** Whether a first or a later authentication has failed. For any thread. */
  boolean hasFailed() {
    return hasFailed;
  }

  /** Whether the session ended because this node could not judge it. */
  boolean isUnjudged() {
    return isUnjudged;
  }

  /** The longest request of an unauthenticated client. */
  int maxTokenBytes() {
    return servers.maxTokenBytes();
  }

  /**
   * Refuses a request that must not be parsed, because the client has not authenticated. Must be
   * called before {@link #handles}.
   *
   * @param frame the request, from its position to its limit
   */
  void check(ByteBuffer frame) throws MalformedRequestException {
    if (hasFailed) {
      // The refusal may wait behind an earlier request. Meanwhile the client gets no further try.
      throw new MalformedRequestException("its authentication has failed");
    }
    requestBytes = frame.remaining();
    short api = frame.getShort(frame.position());
    if (api == ApiKeys.SASL_HANDSHAKE.id || api == ApiKeys.SASL_AUTHENTICATE.id) {
      return;
    }
    if (principal == null && api != ApiKeys.API_VERSIONS.id) {
      throw new MalformedRequestException(
          Cause.NOT_AUTHENTICATED,
          "it has not authenticated, and this listener requires SASL with "
              + String.join(" or ", servers.mechanisms()));
    }
    if (principal != null && expires && world.clock().nanoTime() - expiresNanos > 0) {
      throw new MalformedRequestException(
          Cause.AUTHENTICATION_FAILED, "its session has expired, and it has not re-authenticated");
    }
    if (delegation.isPresent() && delegation.get().leftMs().getAsLong() <= 0) {
      throw new MalformedRequestException(
          Cause.AUTHENTICATION_FAILED, "its delegation token has ended");
    }
    KafkaPrincipal user = principal;
    if (user != null && delegation.isEmpty()) {
      checkNotDeleted(user, api);
    }
  }

  private void checkNotDeleted(KafkaPrincipal user, short api) throws MalformedRequestException {
    long nowNanos = world.clock().nanoTime();
    if (!servers.isDeleted(mechanism, user.getName())) {
      userLastSeenNanos = nowNanos;
    } else if (!CLEANUP_APIS.contains(api) || nowNanos - userLastSeenNanos > CLEANUP_NANOS) {
      throw new MalformedRequestException(Cause.AUTHENTICATION_FAILED, "its user was deleted");
    }
  }

  /** Responds to a request of the authentication; false if this is another request. */
  boolean handles(RequestDispatcher.Incoming incoming) {
    switch (incoming.request()) {
      case SaslHandshakeRequestData request -> begin(request, incoming.call());
      case SaslAuthenticateRequestData request -> goOn(request.authBytes(), incoming.call());
      default -> {
        return false;
      }
    }
    return true;
  }

  private void begin(SaslHandshakeRequestData request, PendingCall call) {
    SaslHandshakeResponseData response =
        new SaslHandshakeResponseData().setMechanisms(servers.mechanisms());
    Optional<SaslExchange> begun = servers.begin(request.mechanism());
    if (begun.isEmpty()) {
      refuse(
          call,
          response.setErrorCode(Errors.UNSUPPORTED_SASL_MECHANISM.code()),
          "it asks for a SASL mechanism that is not enabled; this listener has "
              + String.join(" and ", servers.mechanisms()));
      return;
    }
    if (!servers.canJudge(request.mechanism())) {
      // A refusal would tell the client that its password is wrong. Another node may know it.
      isUnjudged = true;
      call.close("this node is starting and does not know the users of SCRAM yet");
      return;
    }
    exchange = begun.get();
    bare = call.version() == 0;
    call.respond(response);
  }

  private void goOn(byte[] token, PendingCall call) {
    SaslAuthenticateResponseData response = new SaslAuthenticateResponseData();
    SaslExchange current = exchange;
    if (current == null) {
      call.respond(
          response
              .setErrorCode(Errors.ILLEGAL_SASL_STATE.code())
              .setErrorMessage("A SaslHandshake request must come before SaslAuthenticate"));
      return;
    }
    try {
      byte[] reply = respond(current, token);
      call.respond(
          response
              .setAuthBytes(reply)
              .setSessionLifetimeMs(current.isComplete() ? current.sessionMs() : 0));
    } catch (RefusedAuthenticationException e) {
      refuse(
          call,
          response
              .setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
              .setErrorMessage(e.getMessage()),
          sentence(e));
    }
  }

  private void refuse(PendingCall call, ApiMessage response, String reason) {
    fail(reason);
    call.respondAndClose(response, reason);
  }

  private void fail(String reason) {
    hasFailed = true;
    failed.accept(reason);
    refusals.await(requestBytes);
  }

  private static String sentence(RefusedAuthenticationException e) {
    return "it failed to authenticate: " + e.reason();
  }

  /**
   * Takes a token that has no request around it.
   *
   * @return the result, which has no response around it either
   */
  byte[] respondBare(byte[] token) throws CloseException {
    requestBytes = token.length;
    SaslExchange current = exchange;
    if (current == null) {
      throw new IllegalStateException("No authentication is in progress");
    }
    try {
      return respond(current, token);
    } catch (RefusedAuthenticationException e) {
      fail(sentence(e));
      throw new CloseException(sentence(e));
    }
  }

  private byte[] respond(SaslExchange current, byte[] token) throws RefusedAuthenticationException {
    if (principal != null && !current.mechanism().equals(mechanism)) {
      throw refused(
          "SASL mechanism '%s' requested by client is not supported for re-authentication of"
              + " mechanism '%s'",
          current.mechanism(), mechanism);
    }
    byte[] reply = longTokens.check(token.length, () -> current.respond(token, requestBytes));
    if (current.isComplete()) {
      complete(current);
    }
    return reply;
  }

  private void complete(SaslExchange current) throws RefusedAuthenticationException {
    KafkaPrincipal proved =
        new KafkaPrincipal(
            KafkaPrincipal.USER_TYPE, current.user(), current.delegation().isPresent());
    KafkaPrincipal before = principal;
    if (before != null && !before.equals(proved)) {
      throw refused(
          "Cannot change principals during re-authentication from %s to %s", before, proved);
    }
    expires = current.sessionMs() > 0;
    expiresNanos = world.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(current.sessionMs());
    userLastSeenNanos = world.clock().nanoTime();
    mechanism = current.mechanism();
    delegation = current.delegation();
    principal = proved;
    exchange = null;
    bare = false;
  }

  private static RefusedAuthenticationException refused(String message, Object before, Object now) {
    String sentence = message.formatted(before, now);
    return new RefusedAuthenticationException(sentence, sentence);
  }
}
