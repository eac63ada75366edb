package io.barnabas.net.memory;

import java.io.IOException;

/**
 * The JVM cannot allocate more memory outside the heap. The message says what the operator can do.
 */
public final class NoMemoryException extends IOException {
  public NoMemoryException(int bytes, OutOfMemoryError cause) {
    super(
        ("there is no memory outside the heap for %s bytes: lower queued.max.request.bytes or give"
                + " the node more memory")
            .formatted(bytes),
        cause);
  }

  public NoMemoryException(OutOfMemoryError cause) {
    super("there is no memory outside the heap: raise -XX:MaxDirectMemorySize", cause);
  }
}
