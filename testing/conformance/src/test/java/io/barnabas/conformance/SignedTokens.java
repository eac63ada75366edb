package io.barnabas.conformance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.EllipticCurveJsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;

/** Issues tokens for OAUTHBEARER, with a key of its own. */
final class SignedTokens {
  private static final String ISSUER = "me";
  private static final String AUDIENCE = "log";

  private final EllipticCurveJsonWebKey key;

  SignedTokens() throws JoseException {
    key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
    key.setKeyId("k");
  }

  /** A user's token, which is valid for an hour. */
  String of(String user) throws JoseException {
    return issuedAt(Instant.now().getEpochSecond(), user);
  }

  /** A token that has just expired. Listeners still take it, for clocks that differ. */
  String expired(String user) throws JoseException {
    return issuedAt(Instant.now().minus(Duration.ofHours(1)).getEpochSecond() - 1, user);
  }

  private String issuedAt(long nowSeconds, String user) throws JoseException {
    JsonWebSignature token = new JsonWebSignature();
    token.setPayload(
        "{\"iss\":\"%s\",\"aud\":\"%s\",\"sub\":\"%s\",\"iat\":%s,\"exp\":%s}"
            .formatted(
                ISSUER, AUDIENCE, user, nowSeconds, nowSeconds + Duration.ofHours(1).toSeconds()));
    token.setKeyIdHeaderValue(key.getKeyId());
    token.setAlgorithmHeaderValue("ES256");
    token.setKey(key.getPrivateKey());
    return token.getCompactSerialization();
  }

  /** The settings of a node that takes these tokens. Writes the public key into the directory. */
  Map<String, String> nodeSettings(Path directory) throws IOException {
    Path keys = Files.writeString(directory.resolve("keys.json"), new JsonWebKeySet(key).toJson());
    return Map.of(
        "sasl.oauthbearer.jwks.endpoint.url", keys.toUri().toString(),
        "sasl.oauthbearer.expected.issuer", ISSUER,
        "sasl.oauthbearer.expected.audience", AUDIENCE);
  }
}
