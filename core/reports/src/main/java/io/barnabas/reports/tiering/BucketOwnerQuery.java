package io.barnabas.reports.tiering;

import io.barnabas.reports.Query;

/** Asks the active controller for the owner of the cluster's folder in the bucket. */
public record BucketOwnerQuery() implements Query<BucketOwnerReport> {}
