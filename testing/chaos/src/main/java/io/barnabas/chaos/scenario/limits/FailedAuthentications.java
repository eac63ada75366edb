package io.barnabas.chaos.scenario.limits;

import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.RawSasl;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/** The ways in which clients fail to authenticate. */
final class FailedAuthentications {
  static final String TOKENS = "OAUTHBEARER";

  private static final int MEGABYTE = 1 << 20;

  /** A little less than sasl.server.max.receive.size, so that the node reads such a message. */
  private static final int LONGEST_BYTES = 500_000;

  private static final int GUESSERS = 20;
  private static final int REPEATERS = 2;
  private static final int PROOF_BYTES = 64;
  private static final int API_VERSIONS_VERSION = 3;
  private static final Optional<Duration> AT_ONCE = Optional.of(Duration.ZERO);
  private static final Optional<Duration> SOON = Optional.of(Duration.ofMillis(200));

  private FailedAuthentications() {}

  /** Each names the good client's user. A proof of zeros costs this process no hashing. */
  static List<UnauthenticatedClients.Kind> wrongPasswords() {
    String proof = Base64.getEncoder().encodeToString(new byte[PROOF_BYTES]);
    return List.of(
        new UnauthenticatedClients.Kind(
            "a wrong password, SCRAM",
            GUESSERS,
            AT_ONCE,
            client -> {
              String nonce = RawSasl.beginScram(client, LoginsRun.GOOD);
              RawSasl.refused(client, RawSasl.bytes("c=biws,r=" + nonce + ",p=" + proof));
            }),
        new UnauthenticatedClients.Kind(
            "a wrong password, PLAIN",
            GUESSERS,
            AT_ONCE,
            client -> {
              RawSasl.handshake(client, ClientAccess.PLAIN);
              RawSasl.refused(client, RawSasl.bytes("\0" + LoginsRun.GOOD + "\0wrong"));
            }));
  }

  /** A quarter of the clients stops at each of four places. */
  static List<UnauthenticatedClients.Kind> stopping(int clients) {
    ByteBuffer unfinished = withoutEnd(authenticate(new byte[PROOF_BYTES]));
    return List.of(
        once("stops before its first byte", clients / 4, _ -> {}),
        once(
            "stops after SaslHandshake",
            clients / 4,
            client -> RawSasl.handshake(client, ClientAccess.SCRAM)),
        once(
            "stops in the middle of SCRAM",
            clients / 4,
            client -> RawSasl.beginScram(client, LoginsRun.GOOD)),
        once(
            "stops in the middle of a message",
            clients / 4,
            sending(ClientAccess.SCRAM, RawSasl.HANDSHAKE_VERSION, unfinished)));
  }

  /**
   * Messages that are too long, and the longest that are not.
   *
   * @param unfinished so many clients leave out the last byte of a long message
   */
  static List<UnauthenticatedClients.Kind> longMessages(int unfinished) {
    byte[] token = token(MEGABYTE);
    byte[] longestToken = token(LONGEST_BYTES);
    byte[] longestName = RawSasl.bytes("n,,n=" + "a".repeat(LONGEST_BYTES) + ",r=nonce");
    ByteBuffer bare =
        ByteBuffer.allocate(Integer.BYTES + token.length).putInt(token.length).put(token).flip();
    ApiVersionsRequestData padded = new ApiVersionsRequestData();
    padded.unknownTaggedFields().add(new RawTaggedField(1, new byte[MEGABYTE]));
    ByteBuffer versions =
        RawClient.frame(ApiKeys.API_VERSIONS, (short) API_VERSIONS_VERSION, 1, padded);
    return List.of(
        again("a token of 1 MiB", sending(TOKENS, RawSasl.HANDSHAKE_VERSION, authenticate(token))),
        again("a token of 1 MiB without a request around it", sending(TOKENS, 0, bare)),
        again("ApiVersions of 1 MiB", client -> sendUntilClosed(client, versions)),
        again("a token of 500 kB", refused(TOKENS, longestToken)),
        again("a name of 500 kB in SCRAM", refused(ClientAccess.SCRAM, longestName)),
        once(
            "a token of 500 kB without its last byte",
            unfinished,
            sending(TOKENS, RawSasl.HANDSHAKE_VERSION, withoutEnd(authenticate(longestToken)))));
  }

  private static UnauthenticatedClients.Kind once(
      String name, int clients, UnauthenticatedClients.Behaviour behaviour) {
    return new UnauthenticatedClients.Kind(name, clients, Optional.empty(), behaviour);
  }

  private static UnauthenticatedClients.Kind again(
      String name, UnauthenticatedClients.Behaviour behaviour) {
    return new UnauthenticatedClients.Kind(name, REPEATERS, SOON, behaviour);
  }

  private static UnauthenticatedClients.Behaviour refused(String mechanism, byte[] token) {
    return client -> {
      RawSasl.handshake(client, mechanism);
      try {
        RawSasl.refused(client, token);
      } catch (EOFException | SocketException e) {
        // While memory is scarce, a node ends the connection in the middle of such a message.
        return;
      }
    };
  }

  private static UnauthenticatedClients.Behaviour sending(
      String mechanism, int version, ByteBuffer bytes) {
    return client -> {
      RawSasl.handshake(client, mechanism, version);
      sendUntilClosed(client, bytes);
    };
  }

  private static void sendUntilClosed(RawClient client, ByteBuffer bytes) throws IOException {
    try {
      client.sendBytes(bytes);
    } catch (SocketException e) {
      // The node need not read a message to its end before it ends the connection.
      return;
    }
  }

  /** A token in the form of a signed one, with claims of about this size and a wrong signature. */
  private static byte[] token(int bytes) {
    String claims = "{\"sub\":\"" + "a".repeat(bytes / 4 * 3) + "\"}";
    String token =
        Stream.of("{\"alg\":\"RS256\",\"kid\":\"" + LoginsRun.KEY_ID + "\"}", claims, "signature")
            .map(
                part -> Base64.getUrlEncoder().withoutPadding().encodeToString(RawSasl.bytes(part)))
            .collect(Collectors.joining("."));
    return RawSasl.bytes("n,,\1auth=Bearer " + token + "\1\1");
  }

  private static ByteBuffer authenticate(byte[] token) {
    return RawClient.frame(
        ApiKeys.SASL_AUTHENTICATE,
        RawSasl.AUTHENTICATE_VERSION,
        1,
        new SaslAuthenticateRequestData().setAuthBytes(token));
  }

  private static ByteBuffer withoutEnd(ByteBuffer frame) {
    return frame.limit(frame.limit() - 1);
  }
}
