/**
 * Owns the queries about what only a node knows, and the reports that they return, with one package
 * for each subject.
 *
 * <p>All are immutable records, which travel as JSON in tagged fields of DescribeCluster. Their
 * components are the JSON keys, and nodes of different releases must understand each other: rename
 * nothing, and make a new component optional. Start at {@link
 * io.barnabas.reports.OperationRequest}.
 */
@NullMarked
package io.barnabas.reports;

import org.jspecify.annotations.NullMarked;
