package io.barnabas.tiering.state;

import java.io.IOException;

/**
 * Decides what a node may do in the object store. It must share the store with the other brokers,
 * and its cluster must own the namespace.
 */
public record StoreAccess(SharedStore shared, BucketOwnership ownership) {
  /**
   * Returns whether this node may upload segments, which is false until the first checks. Throws if
   * a check has found a reason against uploads.
   */
  public boolean allowsUploads() throws IOException {
    return shared.allowsUploads() && ownership.allowsUploads();
  }

  /** Whether the node may delete segments, and replace backups. */
  public boolean allowsDeletions() {
    return shared.isShared() && ownership.isOwner();
  }
}
