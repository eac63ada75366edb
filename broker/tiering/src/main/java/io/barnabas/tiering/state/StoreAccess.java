package io.barnabas.tiering.state;

import java.io.IOException;

/** What a node may do in the store: it must share that, and its cluster must own the namespace. */
public record StoreAccess(SharedStore shared, BucketOwnership ownership) {
  /** False until the first checks. Fails if one has found a reason against uploads. */
  public boolean allowsUploads() throws IOException {
    return shared.allowsUploads() && ownership.allowsUploads();
  }

  /** Whether the node may delete segments, and replace backups. */
  public boolean allowsDeletions() {
    return shared.isShared() && ownership.isOwner();
  }
}
