package io.barnabas.net.sasl;

import static org.jose4j.jwa.AlgorithmConstraints.DISALLOW_NONE;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import org.apache.kafka.common.security.oauthbearer.JwtValidatorException;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.internals.secured.ClaimValidationUtils;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.jwx.JsonWebStructure;
import org.jose4j.keys.resolvers.VerificationKeyResolver;
import org.jose4j.lang.JoseException;
import org.jose4j.lang.UnresolvableKeyException;

/** Checks one client's token: its signature, its times, its audience and its issuer. */
final class TokenCheck implements AuthenticationCheck {
  /**
   * The largest request for which an authentication waits until an unknown signing key is loaded. A
   * larger request would meanwhile hold heap that other large requests need.
   */
  private static final int MAX_HELD_BYTES = 32 * 1024;

  private final TokenSettings.Claims expected;
  private final TokenKeys keys;
  private int requestBytes;
  private Optional<String> reason = Optional.empty();
  private OptionalLong lifetimeMs = OptionalLong.empty();

  TokenCheck(TokenSettings.Claims expected, TokenKeys keys) {
    this.expected = expected;
    this.keys = keys;
  }

  @Override
  public void beforeSaslMessage(int requestBytes) {
    this.requestBytes = requestBytes;
  }

  /**
   * Validates the client's OAuth token when the mechanism asks for that. SASL extensions are not
   * supported, because nothing in this node reads them; the mechanism then drops them.
   */
  @Override
  public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
    for (Callback callback : callbacks) {
      if (callback instanceof OAuthBearerValidatorCallback asked) {
        check(asked);
      } else {
        throw new UnsupportedCallbackException(callback);
      }
    }
  }

  private void check(OAuthBearerValidatorCallback asked) {
    if (requestBytes <= MAX_HELD_BYTES) {
      // Only the token's text is kept during the wait, because the parsed token can be 100 times as
      // large.
      keys.awaitKeys(requestBytes, known -> !lacksKey(asked.tokenValue(), known));
    }
    long nowMs = keys.world().clock().wallTimeMillis();
    try {
      OAuthBearerToken token = validateToken(asked.tokenValue(), nowMs);
      // An expired token is accepted within the allowed clock skew. Its session lasts for one
      // request.
      lifetimeMs = OptionalLong.of(Math.max(1, token.lifetimeMs() - nowMs));
      asked.token(token);
    } catch (InvalidJwtException e) {
      refuse(asked, explainRejection(e));
    } catch (MalformedClaimException | JwtValidatorException e) {
      refuse(
          asked,
          "its token has an invalid claim: "
              + RefusedAuthenticationException.quoted("" + e.getMessage()));
    }
  }

  /** Returns whether the token is signed with a key id that is not among the given keys. */
  private static boolean lacksKey(String token, VerificationKeyResolver known) {
    try {
      if (JsonWebStructure.fromCompactSerialization(token) instanceof JsonWebSignature signed
          && signed.getKeyIdHeaderValue() != null) {
        known.resolveKey(signed, List.of());
      }
      return false;
    } catch (UnresolvableKeyException e) {
      return true;
    } catch (JoseException e) {
      // The token is malformed, which the full validation reports afterwards.
      return false;
    }
  }

  private void refuse(OAuthBearerValidatorCallback asked, String sentence) {
    reason = Optional.of(sentence);
    asked.error("invalid_token", null, null);
  }

  private OAuthBearerToken validateToken(String token, long nowMs)
      throws InvalidJwtException, MalformedClaimException {
    JwtConsumer consumer =
        new JwtConsumerBuilder()
            .setJwsAlgorithmConstraints(DISALLOW_NONE)
            .setVerificationKeyResolver(keys::findSigningKey)
            .setEvaluationTime(NumericDate.fromMilliseconds(nowMs))
            .setAllowedClockSkewInSeconds(expected.clockSkewSeconds())
            .setRequireExpirationTime()
            .setRequireIssuedAt()
            .setExpectedIssuer(expected.issuer())
            .setExpectedAudience(expected.audiences().toArray(String[]::new))
            .build();
    JwtClaims claims = consumer.processToClaims(token);
    return new BasicOAuthBearerToken(
        token,
        scopes(claims),
        claims.getExpirationTime().getValueInMillis(),
        ClaimValidationUtils.validateSubject(
            expected.user(), claims.getStringClaimValue(expected.user())),
        claims.getIssuedAt().getValueInMillis());
  }

  /**
   * Extracts the token's scopes. Issuers write one scope, or several in one string or in a list,
   * and Keycloak writes an empty string for none. Scopes grant nothing, so no form is rejected.
   */
  private Set<String> scopes(JwtClaims claims) {
    return switch (claims.getClaimValue(expected.scope())) {
      case String text -> text.isBlank() ? Set.of() : Set.of(text);
      case Collection<?> list -> list.stream().map(String::valueOf).collect(Collectors.toSet());
      case null, default -> Set.of();
    };
  }

  @Override
  public Optional<String> failureReason() {
    return reason;
  }

  @Override
  public OptionalLong lifetimeMs() {
    return lifetimeMs;
  }

  /** Says for the log why a token is refused, and what to do about it. */
  private String explainRejection(InvalidJwtException refusal) {
    if (refusal.hasErrorCode(ErrorCodes.EXPIRED)) {
      return "its token expired at %s. The client must get a new one, or the clocks differ"
          .formatted(expiry(refusal));
    }
    if (hasEitherErrorCode(refusal, ErrorCodes.ISSUER_INVALID, ErrorCodes.ISSUER_MISSING)) {
      return "its token is from the issuer %s, and sasl.oauthbearer.expected.issuer is %s"
          .formatted(claim(refusal, "iss"), expected.issuer());
    }
    if (hasEitherErrorCode(refusal, ErrorCodes.AUDIENCE_INVALID, ErrorCodes.AUDIENCE_MISSING)) {
      return "its token is for the audience %s, and sasl.oauthbearer.expected.audience is %s"
          .formatted(claim(refusal, "aud"), String.join(",", expected.audiences()));
    }
    if (refusal.hasErrorCode(ErrorCodes.SIGNATURE_INVALID)) {
      return "the signature of its token is wrong";
    }
    for (Throwable cause = refusal; cause != null; cause = cause.getCause()) {
      if (cause instanceof UnresolvableKeyException) {
        return "its token has no signature, or one by a key that is not among those at"
            + " sasl.oauthbearer.jwks.endpoint.url";
      }
    }
    // Avoids the exception's own message, which contains the whole token.
    return refusal.getErrorDetails().stream()
        .findFirst()
        .map(detail ->
            "its token cannot be used: "
                + RefusedAuthenticationException.quoted("" + detail.getErrorMessage())
                    .replaceFirst("\\.$", ""))
        .orElse("its token cannot be read");
  }

  private static boolean hasEitherErrorCode(InvalidJwtException refusal, int one, int other) {
    return refusal.hasErrorCode(one) || refusal.hasErrorCode(other);
  }

  private static String expiry(InvalidJwtException refusal) {
    try {
      NumericDate expiry = refusal.getJwtContext().getJwtClaims().getExpirationTime();
      return Instant.ofEpochMilli(expiry.getValueInMillis()).toString();
    } catch (MalformedClaimException e) {
      throw new IllegalStateException("The library has read that claim before", e);
    }
  }

  private static String claim(InvalidJwtException refusal, String name) {
    Object value = refusal.getJwtContext().getJwtClaims().getClaimValue(name);
    return value == null ? "none" : RefusedAuthenticationException.quoted(value.toString());
  }
}
