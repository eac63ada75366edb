package io.barnabas.reports.tiering;

import java.util.OptionalLong;

/**
 * Says which cluster owns, and so may write to, this cluster's folder in the bucket. Clusters that
 * were started from copies of the same disks have the same folder.
 *
 * @param lastWriteMs if another cluster owns the folder, when it last showed that it is running
 */
public record BucketOwnerReport(Owner owner, OptionalLong lastWriteMs) {
  /** Which cluster owns the folder in the bucket, by having written the newest ownership token. */
  public enum Owner {
    THIS_CLUSTER,
    OTHER_CLUSTER,
    /**
     * The owner is not known, because the bucket has not been read yet, or the cluster has never
     * used it.
     */
    UNKNOWN
  }
}
