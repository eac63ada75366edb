package io.barnabas.net.sasl;

import java.time.Instant;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.lang.UnresolvableKeyException;

/** Says in the log why a token is refused, and what to do about it. */
final class TokenRefusals {
  private TokenRefusals() {}

  static String sentence(InvalidJwtException refusal, TokenSettings.Claims expected) {
    if (refusal.hasErrorCode(ErrorCodes.EXPIRED)) {
      return "its token expired at %s. The client must get a new one, or the clocks differ"
          .formatted(expiry(refusal));
    }
    if (has(refusal, ErrorCodes.ISSUER_INVALID, ErrorCodes.ISSUER_MISSING)) {
      return "its token is from the issuer %s, and sasl.oauthbearer.expected.issuer is %s"
          .formatted(claim(refusal, "iss"), expected.issuer());
    }
    if (has(refusal, ErrorCodes.AUDIENCE_INVALID, ErrorCodes.AUDIENCE_MISSING)) {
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
        .map(
            detail ->
                "its token cannot be used: "
                    + RefusedLoginException.quoted("" + detail.getErrorMessage())
                        .replaceFirst("\\.$", ""))
        .orElse("its token cannot be read");
  }

  private static boolean has(InvalidJwtException refusal, int one, int other) {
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
    return value == null ? "none" : RefusedLoginException.quoted(value.toString());
  }
}
