/**
 * Tests of what nodes say of themselves: reports, events, log lines and failing background tasks.
 * Start at {@code DiagnosticsTest}.
 */
@NullMarked
package io.barnabas.clusters.diagnostics;

import org.jspecify.annotations.NullMarked;
