package io.barnabas.reports.tiering;

import io.barnabas.reports.Query;

/** Asks a node what can be restored from its bucket. Needs AlterConfigs on the cluster. */
public record RestoreQuery() implements Query<RestoreReport> {
  /** The cluster-wide setting that starts a restore. The controller removes it at the end. */
  public static final String FROM = "remote.storage.restore.from";

  /** The cluster-wide setting that lets the restored cluster delete the source's objects. */
  public static final String ADOPT = "remote.storage.restore.adopt";
}
