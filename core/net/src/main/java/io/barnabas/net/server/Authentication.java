package io.barnabas.net.server;

import io.barnabas.net.BuiltPrincipal;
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
 * The SASL state of one client connection. Until the client has authenticated, the connection
 * serves only ApiVersions and the SASL requests. A client may re-authenticate while its other
 * requests are in progress, and all responses keep their order. Only the connection's reading
 * thread may use it, unless a method says otherwise.
 */
final class Authentication {
  /** The first byte of the first token of GSSAPI (RFC 2743). No request begins with it. */
  private static final byte KERBEROS_TOKEN_TAG = 0x60;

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
  private final Optional<PrincipalBuilding> builder;

  /**
   * Receives the reason for a failed authentication, even if the client disconnects before the
   * response.
   */
  private final Consumer<String> failed;

  private volatile boolean hasFailed;
  private @Nullable SaslExchange exchange;

  /**
   * Whether the client sends raw SASL tokens without Kafka request headers, as it does after a
   * SaslHandshake of version 0.
   */
  private boolean usesRawTokens;

  private volatile boolean wasClosedUnverified;
  private int requestBytes;
  private String mechanism = "";
  private long expiresNanos;
  private boolean expires;
  private long userLastSeenNanos;
  private volatile @Nullable KafkaPrincipal principal;

  /** The name under which the client has authenticated, which a principal builder may replace. */
  private String authorizationId = "";

  private Optional<BuiltPrincipal> built = Optional.empty();

  /** The delegation token that the client used in its last authentication, if any. */
  private Optional<DelegationCredential> delegation = Optional.empty();

  Authentication(
      World world,
      SaslServers servers,
      ServerResources shared,
      Optional<PrincipalBuilding> builder,
      Consumer<String> failed) {
    this.world = world;
    this.servers = servers;
    longTokens = shared.longTokens();
    refusals = shared.refusals();
    this.builder = builder;
    this.failed = failed;
  }

  /**
   * Returns the client's authenticated principal, or empty before its first successful
   * authentication. Any thread may call this.
   */
  Optional<KafkaPrincipal> principal() {
    return Optional.ofNullable(principal);
  }

  /** Returns what the listener's principal builder has made of the last authentication. */
  Optional<BuiltPrincipal> builtPrincipal() {
    return built;
  }

  /**
   * Returns whether the client has authenticated successfully at least once. Any thread may call
   * this.
   */
  boolean isComplete() {
    return principal != null;
  }

  /** Returns whether the next frame is a raw SASL token without a Kafka request header. */
  boolean expectsRawToken() {
    return usesRawTokens;
  }

  /**
   * Returns whether the first authentication or a re-authentication on this connection has failed.
   * Any thread may call this.
   */
  boolean hasFailed() {
    return hasFailed;
  }

  /**
   * Returns whether the connection was closed because this node is still starting and could not
   * verify SCRAM credentials yet.
   */
  boolean wasClosedUnverified() {
    return wasClosedUnverified;
  }

  /**
   * Returns the maximum size in bytes of a request from a client that has not authenticated yet.
   */
  int maxTokenBytes() {
    return servers.maxTokenBytes();
  }

  /**
   * Throws if the client may not send this request, because it has not authenticated or its
   * session, token or user is no longer valid. Must be called before the request is parsed and
   * passed to {@link #handleIfSaslRequest}.
   *
   * @param frame the request, from its position to its limit
   */
  void checkRequestAllowed(ByteBuffer frame) throws MalformedRequestException {
    if (hasFailed) {
      // The error response may be queued behind an earlier request. The client must not get another
      // attempt meanwhile.
      throw new MalformedRequestException("its authentication has failed");
    }
    requestBytes = frame.remaining();
    short api = frame.getShort(frame.position());
    if (api == ApiKeys.SASL_HANDSHAKE.id || api == ApiKeys.SASL_AUTHENTICATE.id) {
      return;
    }
    if (principal == null && frame.get(frame.position()) == KERBEROS_TOKEN_TAG) {
      throw new MalformedRequestException(
          Cause.AUTHENTICATION_FAILED,
          "it has sent a Kerberos ticket without a SaslHandshake request, as old releases of Sarama"
              + " do, which Kafka refuses too since 4.0: update its client library");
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
    if (principal != null && delegation.isEmpty()) {
      checkNotDeleted(api);
    }
  }

  private void checkNotDeleted(short api) throws MalformedRequestException {
    long nowNanos = world.clock().nanoTime();
    if (!servers.isScramUserDeleted(mechanism, authorizationId)) {
      userLastSeenNanos = nowNanos;
    } else if (!CLEANUP_APIS.contains(api) || nowNanos - userLastSeenNanos > CLEANUP_NANOS) {
      throw new MalformedRequestException(Cause.AUTHENTICATION_FAILED, "its user was deleted");
    }
  }

  /**
   * Handles a SaslHandshake or SaslAuthenticate request and returns true. Returns false for any
   * other request.
   */
  boolean handleIfSaslRequest(RequestDispatcher.Incoming incoming) {
    switch (incoming.request()) {
      case SaslHandshakeRequestData request -> handleHandshake(request, incoming.call());
      case SaslAuthenticateRequestData request ->
          handleAuthenticate(request.authBytes(), incoming.call());
      default -> {
        return false;
      }
    }
    return true;
  }

  private void handleHandshake(SaslHandshakeRequestData request, PendingCall call) {
    SaslHandshakeResponseData response =
        new SaslHandshakeResponseData().setMechanisms(servers.mechanisms());
    Optional<SaslExchange> begun = servers.beginExchange(request.mechanism());
    if (begun.isEmpty()) {
      refuse(
          call,
          response.setErrorCode(Errors.UNSUPPORTED_SASL_MECHANISM.code()),
          "it asks for a SASL mechanism that is not enabled; this listener has "
              + String.join(" and ", servers.mechanisms()));
      return;
    }
    if (!servers.canVerifyCredentials(request.mechanism())) {
      // Close without an error response, which would tell the client that its password is wrong.
      // Another node may be able to verify it.
      wasClosedUnverified = true;
      call.close("this node is starting and does not know the users of SCRAM yet");
      return;
    }
    exchange = begun.get();
    usesRawTokens = call.version() == 0;
    call.respond(response);
  }

  private void handleAuthenticate(byte[] token, PendingCall call) {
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
      byte[] reply = evaluateToken(current, token);
      call.respond(
          response
              .setAuthBytes(reply)
              .setSessionLifetimeMs(current.isComplete() ? current.sessionMs() : 0));
    } catch (RefusedAuthenticationException e) {
      if (e.isTemporary()) {
        fail(failureLogMessage(e));
        call.close(failureLogMessage(e));
        return;
      }
      refuse(
          call,
          response
              .setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
              .setErrorMessage(e.getMessage()),
          failureLogMessage(e));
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

  private static String failureLogMessage(RefusedAuthenticationException e) {
    return "it failed to authenticate: " + e.reason();
  }

  /**
   * Evaluates a raw SASL token that came without a Kafka request header.
   *
   * @return the token to send back, also without a header; empty if the client expects none
   */
  Optional<byte[]> evaluateRawToken(byte[] token) throws CloseException {
    requestBytes = token.length;
    SaslExchange current = exchange;
    if (current == null) {
      throw new IllegalStateException("No authentication is in progress");
    }
    try {
      byte[] reply = evaluateToken(current, token);
      return current.hasResponse() ? Optional.of(reply) : Optional.empty();
    } catch (RefusedAuthenticationException e) {
      fail(failureLogMessage(e));
      throw new CloseException(failureLogMessage(e));
    }
  }

  private byte[] evaluateToken(SaslExchange current, byte[] token)
      throws RefusedAuthenticationException {
    if (principal != null && !current.mechanism().equals(mechanism)) {
      throw reauthenticationFailure(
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
    Optional<BuiltPrincipal> ofPlugin =
        builder.isPresent() ? Optional.of(builder.get().afterSasl(current)) : Optional.empty();
    KafkaPrincipal proved =
        ofPlugin.isPresent()
            ? ofPlugin.get().plain()
            : new KafkaPrincipal(
                KafkaPrincipal.USER_TYPE, current.user(), current.delegation().isPresent());
    KafkaPrincipal before = principal;
    if (before != null && !before.equals(proved)) {
      throw reauthenticationFailure(
          "Cannot change principals during re-authentication from %s to %s", before, proved);
    }
    expires = current.sessionMs() > 0;
    expiresNanos = world.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(current.sessionMs());
    userLastSeenNanos = world.clock().nanoTime();
    mechanism = current.mechanism();
    delegation = current.delegation();
    authorizationId = current.authorizationId();
    built = ofPlugin;
    principal = proved;
    exchange = null;
    usesRawTokens = false;
  }

  private static RefusedAuthenticationException reauthenticationFailure(
      String message, Object before, Object now) {
    String sentence = message.formatted(before, now);
    return new RefusedAuthenticationException(sentence, sentence);
  }
}
