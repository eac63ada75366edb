/**
 * The reports that belong to no other feature: on a node's replicas, disks and traffic.
 *
 * <p>Only reads the state of other parts. Start at {@link
 * io.barnabas.diagnostics.DiagnosticsFeature}.
 */
@NullMarked
package io.barnabas.diagnostics;

import org.jspecify.annotations.NullMarked;
