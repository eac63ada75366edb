package io.barnabas.world;

import java.io.IOException;

/**
 * A write found no free disk space, or the user's quota is used up. The disk itself is well, and a
 * part of the bytes may have been written.
 */
public final class DiskFullException extends IOException {
  /** Takes the system's message. */
  public DiskFullException(String reason) {
    super(reason);
  }
}
