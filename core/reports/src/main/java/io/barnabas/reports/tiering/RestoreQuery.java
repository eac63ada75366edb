package io.barnabas.reports.tiering;

import io.barnabas.reports.Query;

/** Asks a node what can be restored from its bucket. Needs AlterConfigs on the cluster. */
public record RestoreQuery() implements Query<RestoreReport> {
  /**
   * The name of the cluster-wide setting that starts a restore from the bucket. The controller
   * removes it when the restore ends.
   */
  public static final String FROM = "remote.storage.restore.from";

  /** The cluster-wide setting that lets the restored cluster delete the source's objects. */
  public static final String ADOPT = "remote.storage.restore.adopt";
}
