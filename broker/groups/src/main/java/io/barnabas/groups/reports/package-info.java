/**
 * Serves the queries about groups: their members, events and lag. {@link
 * io.barnabas.groups.reports.GroupReporters} lists them, and {@link
 * io.barnabas.groups.reports.LagSampler} keeps the last hour of each group's lag.
 */
@NullMarked
package io.barnabas.groups.reports;

import org.jspecify.annotations.NullMarked;
