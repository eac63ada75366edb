package io.barnabas.net.server;

import io.barnabas.world.DiskFile;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jose4j.json.JsonUtil;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.EllipticCurveJsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;

/** Makes keys and signs tokens, as the server of an organization does. */
final class Issuer {
  static final String NAME = "https://issuer.example.org";
  static final String AUDIENCE = "log";

  private final EllipticCurveJsonWebKey key;

  /** Has one key. */
  Issuer(String keyId) {
    try {
      key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
      key.setKeyId(keyId);
    } catch (JoseException e) {
      throw new AssertionError(e);
    }
  }

  /** What a good token of alice says that has a minute to live. */
  static Map<String, Object> claims(long nowMs) {
    Map<String, Object> claims = new HashMap<>();
    claims.put("iss", NAME);
    claims.put("aud", List.of("other", AUDIENCE));
    claims.put("sub", "alice");
    claims.put("iat", nowMs / 1000);
    claims.put("exp", nowMs / 1000 + 60);
    return claims;
  }

  /** Signs a token. */
  String token(Map<String, Object> claims) {
    JsonWebSignature token = new JsonWebSignature();
    token.setPayload(JsonUtil.toJson(claims));
    token.setKeyIdHeaderValue(key.getKeyId());
    token.setAlgorithmHeaderValue("ES256");
    token.setKey(key.getPrivateKey());
    try {
      return token.getCompactSerialization();
    } catch (JoseException e) {
      throw new AssertionError(e);
    }
  }

  /** The public keys as programs read them. */
  String keys() {
    return new JsonWebKeySet(key).toJson();
  }

  /** Replaces the keys in a file. */
  void publish(World world, Path path) throws IOException {
    Path written = path.resolveSibling("new");
    try (DiskFile file = world.disk().openForAppend(written)) {
      file.append(ByteBuffer.wrap(keys().getBytes(StandardCharsets.UTF_8)));
    }
    world.disk().rename(written, path);
  }
}
