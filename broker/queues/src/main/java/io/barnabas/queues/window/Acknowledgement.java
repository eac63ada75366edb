package io.barnabas.queues.window;

import java.util.List;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * A share consumer's acknowledgement of a range of offsets, such as accepting or rejecting them.
 */
public record Acknowledgement(long firstOffset, long lastOffset, Type type) {
  /** The acknowledgement types, declared in the order of their protocol codes. */
  public enum Type {
    GAP,
    ACCEPT,
    RELEASE,
    REJECT,
    RENEW;

    private static final List<Type> BY_CODE = List.of(values());

    /**
     * Returns the acknowledgement type with this protocol code, or throws an {@link
     * InvalidRequestException} if it is unknown.
     */
    public static Type of(byte code) {
      if (code < 0 || code >= BY_CODE.size()) {
        throw new InvalidRequestException("There is no acknowledgement type %s.".formatted(code));
      }
      return BY_CODE.get(code);
    }
  }

  public long size() {
    return lastOffset - firstOffset + 1;
  }
}
