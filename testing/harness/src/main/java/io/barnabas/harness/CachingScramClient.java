package io.barnabas.harness;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Map;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFirstMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFirstMessage;

/**
 * Authenticates with SCRAM-SHA-512, and keeps the salted password, as RFC 5802 allows. Kafka's
 * client derives it for each connection, which takes far longer than the node's part. For one
 * thread.
 */
public final class CachingScramClient {
  private final String user;
  private final String password;
  private byte[] salt = {};
  private int iterations;
  private byte[] saltedPassword = {};

  public CachingScramClient(String user, String password) {
    this.user = user;
    this.password = password;
  }

  /** Fails unless the node accepts the password, and proves that it knows the credential. */
  public void authenticate(RawClient connection) throws IOException {
    RawSasl.handshake(connection, ClientAccess.SCRAM);
    try {
      exchangeProofs(connection, new ScramFormatter(ScramMechanism.SCRAM_SHA_512));
    } catch (GeneralSecurityException e) {
      throw new IOException("this JVM has no SCRAM", e);
    }
  }

  private void exchangeProofs(RawClient connection, ScramFormatter scram)
      throws IOException, GeneralSecurityException {
    String nonce = scram.secureRandomString();
    var first = new ClientFirstMessage(ScramFormatter.saslName(user), nonce, Map.of());
    var challenge = new ServerFirstMessage(RawSasl.taken(connection, first.toBytes()));
    if (!challenge.nonce().startsWith(nonce)) {
      throw new IOException("the node has not repeated the client's nonce");
    }
    if (challenge.iterations() < ScramMechanism.SCRAM_SHA_512.minIterations()) {
      throw new IOException("the node asks for only " + challenge.iterations() + " iterations");
    }
    if (!Arrays.equals(salt, challenge.salt()) || iterations != challenge.iterations()) {
      salt = challenge.salt();
      iterations = challenge.iterations();
      saltedPassword = scram.saltedPassword(password, salt, iterations);
    }
    var last = new ClientFinalMessage(RawSasl.bytes("n,,"), challenge.nonce());
    last.proof(scram.clientProof(saltedPassword, first, challenge, last));
    var response = new ServerFinalMessage(RawSasl.taken(connection, last.toBytes()));
    byte[] expected =
        scram.serverSignature(scram.serverKey(saltedPassword), first, challenge, last);
    if (!Arrays.equals(expected, response.serverSignature())) {
      throw new IOException("the node's SCRAM signature is wrong");
    }
  }
}
