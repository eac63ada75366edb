/**
 * Queries about what only a node knows, and the reports that they return.
 *
 * <p>Owns the records that nodes and administrators exchange, one package for each subject. The
 * components of these records are the keys of their JSON, and nodes of different releases must
 * understand each other: rename nothing, and make a new component optional. Start at {@link
 * io.barnabas.reports.OperationRequest}.
 */
@NullMarked
package io.barnabas.reports;

import org.jspecify.annotations.NullMarked;
