package io.barnabas.reports.tiering;

import io.barnabas.reports.OperationRequest;

/**
 * Makes a cluster take its folder in the bucket over from a cluster that is gone. It needs Alter on
 * the cluster, and may be repeated. The claim has taken effect when a report names this cluster.
 */
public record ClaimBucketRequest() implements OperationRequest<BucketOwnerReport> {}
