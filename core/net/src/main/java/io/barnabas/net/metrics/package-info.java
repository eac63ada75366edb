/**
 * Owns the counts, times and errors of requests. Start at {@link
 * io.barnabas.net.metrics.RequestCounters}.
 */
@NullMarked
package io.barnabas.net.metrics;

import org.jspecify.annotations.NullMarked;
