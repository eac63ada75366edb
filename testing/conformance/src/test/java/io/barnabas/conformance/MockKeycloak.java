package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.lang.JoseException;

/** Serves the keys, tokens and permissions of an OIDC issuer on 127.0.0.1, as Keycloak does. */
final class MockKeycloak implements AutoCloseable {
  static final String SERVER = "io.strimzi.kafka.oauth.server.";
  private static final String ISSUER = "https://issuer.invalid";

  private final RsaJsonWebKey key = RsaJwkGenerator.generateJwk(2048);
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  /** The permissions of each user, as JSON. */
  final Map<String, String> permissions = new ConcurrentHashMap<>();

  MockKeycloak() throws IOException, JoseException {
    key.setKeyId("k");
    key.setUse("sig");
    server.createContext(
        "/keys", exchange -> respond(exchange, 200, new JsonWebKeySet(key).toJson()));
    server.createContext("/token", this::serveToken);
    server.start();
  }

  String url(String path) {
    return "http://127.0.0.1:" + server.getAddress().getPort() + path;
  }

  /** The JAAS options with which Strimzi's handlers accept the tokens that have the role kafka. */
  String validatorOptions() {
    return ("oauth.jwks.endpoint.uri=\"%s\" oauth.valid.issuer.uri=\"%s\""
            + " oauth.username.claim=preferred_username oauth.custom.claim.check=\"@.role =="
            + " 'kafka'\"")
        .formatted(url("/keys"), ISSUER);
  }

  String token(String user, String role, long lifetimeSeconds) {
    long nowSeconds = Instant.now().getEpochSecond();
    var token = new JsonWebSignature();
    token.setPayload(
        """
        {"iss":"%s","typ":"Bearer","sub":"id-of-%s","preferred_username":"%s",\
        "role":"%s","iat":%s,"exp":%s}\
        """
            .formatted(ISSUER, user, user, role, nowSeconds, nowSeconds + lifetimeSeconds));
    token.setKeyIdHeaderValue(key.getKeyId());
    token.setAlgorithmHeaderValue("RS256");
    token.setKey(key.getPrivateKey());
    try {
      return token.getCompactSerialization();
    } catch (JoseException e) {
      throw new IllegalStateException(e);
    }
  }

  String token(String user) {
    return token(user, "kafka", 3_600);
  }

  /** Gives a client whose secret is its ID a token, and the holder of a token its permissions. */
  private void serveToken(HttpExchange exchange) throws IOException {
    String[] authorization = exchange.getRequestHeaders().getFirst("Authorization").split(" ", -1);
    if (authorization[0].equals("Basic")) {
      String[] client =
          new String(Base64.getDecoder().decode(authorization[1]), UTF_8).split(":", -1);
      if (client[0].equals(client[1])) {
        respond(
            exchange,
            200,
            "{\"access_token\":\"%s\",\"expires_in\":3600}".formatted(token(client[0])));
      } else {
        respond(exchange, 401, "{\"error\":\"invalid_client\"}");
      }
      return;
    }
    String claims =
        new String(Base64.getUrlDecoder().decode(authorization[1].split("\\.", -1)[1]), UTF_8);
    String granted = permissions.get(claims.replaceAll(".*id-of-(\\w+).*", "$1"));
    respond(
        exchange,
        granted == null ? 403 : 200,
        granted == null ? "{\"error\":\"access_denied\"}" : granted);
  }

  static void respond(HttpExchange exchange, int status, String json) throws IOException {
    try (exchange) {
      byte[] body = json.getBytes(UTF_8);
      exchange.getResponseHeaders().add("Content-Type", "application/json");
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
