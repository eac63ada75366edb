package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.server.Node;
import io.barnabas.server.NodeCatalog;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.real.RealWorld;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.EllipticCurveJsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.EllipticCurves;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's Java client authenticates to a node with a token. */
class TokenClientTest {
  private static final String MODULE =
      "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;";

  /** Kafka's library asks for tokens only where these properties of the JVM allow it. */
  private static final String PERMITTED = "org.apache.kafka.sasl.oauthbearer.allowed.";

  @TempDir Path directory;

  private static String token(EllipticCurveJsonWebKey key) throws Exception {
    long now = TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis());
    JsonWebSignature token = new JsonWebSignature();
    token.setPayload(
        "{\"iss\":\"me\",\"aud\":\"log\",\"sub\":\"alice\",\"iat\":%s,\"exp\":%s}"
            .formatted(now, now + TimeUnit.HOURS.toSeconds(1)));
    token.setKeyIdHeaderValue("k");
    token.setAlgorithmHeaderValue("ES256");
    token.setKey(key.getPrivateKey());
    return token.getCompactSerialization();
  }

  private NodeSettings settings() throws Exception {
    Map<String, String> given = new HashMap<>();
    given.put("listeners", "SASL_PLAINTEXT://127.0.0.1:0");

    given.put("log.dirs", directory.resolve("data").toString());
    given.put("sasl.enabled.mechanisms", "OAUTHBEARER");
    given.put("listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config", MODULE);
    given.put("sasl.oauthbearer.jwks.endpoint.url", directory.resolve("keys").toUri().toString());
    given.put("sasl.oauthbearer.expected.issuer", "me");
    given.put("sasl.oauthbearer.expected.audience", "log");
    return NodeCatalog.SETTINGS.parse(given);
  }

  @Test
  void itAuthenticatesWithATokenFromAFile() throws Exception {
    EllipticCurveJsonWebKey key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
    key.setKeyId("k");
    Files.writeString(directory.resolve("keys"), new JsonWebKeySet(key).toJson());
    Path token = Files.writeString(directory.resolve("token"), token(key));
    try (Node node = Node.start(RealWorld.create(), settings())) {
      Properties client = new Properties();
      client.put("bootstrap.servers", "127.0.0.1:" + node.addresses().getFirst().getPort());
      client.put("security.protocol", "SASL_PLAINTEXT");
      client.put("sasl.mechanism", "OAUTHBEARER");
      client.put("sasl.jaas.config", MODULE);
      client.put(
          "sasl.login.callback.handler.class",
          "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler");
      client.put("sasl.oauthbearer.token.endpoint.url", token.toUri().toString());
      System.setProperty(PERMITTED + "urls", token.toUri().toString());
      System.setProperty(PERMITTED + "files", token.toString());
      try (Admin admin = Admin.create(client)) {
        assertThat(admin.describeCluster().nodes().get()).hasSize(1);
      }
    }
  }
}
