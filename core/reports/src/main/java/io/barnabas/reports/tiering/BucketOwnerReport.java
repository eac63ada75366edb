package io.barnabas.reports.tiering;

import java.util.OptionalLong;

/**
 * Whether a cluster may write to its folder in the bucket. Clusters that were started from copies
 * of the same disks have the same folder.
 *
 * @param lastWriteMs when the other cluster last showed that it runs, if one owns the folder
 */
public record BucketOwnerReport(Owner owner, OptionalLong lastWriteMs) {
  /** The cluster that has written the newest token. */
  public enum Owner {
    THIS_CLUSTER,
    OTHER_CLUSTER,
    /** The bucket has not been read yet, or the cluster has never used it. */
    UNKNOWN
  }
}
