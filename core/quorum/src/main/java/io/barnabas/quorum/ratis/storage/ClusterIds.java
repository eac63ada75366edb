package io.barnabas.quorum.ratis.storage;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.UUID;

/** Formats a cluster id as the 22 Base64 characters that Kafka's tools show. */
public final class ClusterIds {
  private ClusterIds() {}

  public static String text(UUID id) {
    byte[] bytes =
        ByteBuffer.allocate(2 * Long.BYTES)
            .putLong(id.getMostSignificantBits())
            .putLong(id.getLeastSignificantBits())
            .array();
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
