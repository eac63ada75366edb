package io.barnabas.queues.window;

import java.util.List;
import org.apache.kafka.common.errors.InvalidRequestException;

/** A member's verdict on a range of offsets. */
public record Acknowledgement(long firstOffset, long lastOffset, Type type) {
  /** In the order of their codes on the wire. */
  public enum Type {
    GAP,
    ACCEPT,
    RELEASE,
    REJECT,
    RENEW;

    private static final List<Type> BY_CODE = List.of(values());

    /** Throws an {@link InvalidRequestException} for an unknown code. */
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
