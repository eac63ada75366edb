package io.barnabas.security.controller;

import io.barnabas.net.NodeConnection;
import io.barnabas.world.Connection;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/**
 * The request by which a node converts its authenticated connection to a controller listener into a
 * quorum connection or a reverse connection. The response is the byte Y or N, followed by the
 * admitted user's name or the reason for the refusal.
 *
 * @param isReverse true if the controller is to use the connection as if it had opened it; false if
 *     the sender continues with the quorum's gRPC
 */
public record ConnectionHandOver(boolean isReverse, int nodeId, UUID directoryId) {
  private static final short VERSION = 0;

  /** The size of the request after its API key. */
  private static final int BYTES = Short.BYTES + 1 + Integer.BYTES + 2 * Long.BYTES;

  private static final byte YES = 'Y';
  private static final byte NO = 'N';
  private static final int MAX_TEXT_BYTES = Short.MAX_VALUE;

  /**
   * Parses a hand-over request, or returns empty if its version or size is unknown to this release.
   */
  static Optional<ConnectionHandOver> read(ByteBuffer request) {
    if (request.remaining() != BYTES || request.getShort() != VERSION) {
      return Optional.empty();
    }
    return Optional.of(
        new ConnectionHandOver(
            request.get() != 0, request.getInt(), new UUID(request.getLong(), request.getLong())));
  }

  /**
   * Sends the request and waits for the response.
   *
   * @return the name of the user as which the peer has admitted this node
   * @throws ProtocolException if the peer refuses
   */
  public String sendAndAwaitAcceptance(Connection open) throws IOException {
    open.write(
        ByteBuffer.allocate(Integer.BYTES + Short.BYTES + BYTES)
            .putInt(Short.BYTES + BYTES)
            .putShort(NodeConnection.HAND_OVER)
            .putShort(VERSION)
            .put((byte) (isReverse ? 1 : 0))
            .putInt(nodeId)
            .putLong(directoryId.getMostSignificantBits())
            .putLong(directoryId.getLeastSignificantBits())
            .flip());
    ByteBuffer head = Connection.fill(open, ByteBuffer.allocate(1 + Short.BYTES));
    byte verdict = head.get();
    if (verdict != YES && verdict != NO) {
      throw new ProtocolException(
          "the peer is no controller, or has an older release or another security protocol");
    }
    ByteBuffer bytes = ByteBuffer.allocate(Short.toUnsignedInt(head.getShort()));
    String text = StandardCharsets.UTF_8.decode(Connection.fill(open, bytes)).toString();
    if (verdict == NO) {
      throw new ProtocolException(text);
    }
    return text;
  }

  static void accept(Connection open, String user) throws IOException {
    respond(open, YES, user);
  }

  static void refuse(Connection open, String reason) throws IOException {
    respond(open, NO, reason);
  }

  private static void respond(Connection open, byte verdict, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    int length = Math.min(bytes.length, MAX_TEXT_BYTES);
    open.write(
        ByteBuffer.allocate(1 + Short.BYTES + length)
            .put(verdict)
            .putShort((short) length)
            .put(bytes, 0, length)
            .flip());
  }
}
