/**
 * Producers that follow a fixed schedule, and the consumers of their records. Start with {@link
 * io.barnabas.bench.traffic.Traffic}.
 */
@NullMarked
package io.barnabas.bench.traffic;

import org.jspecify.annotations.NullMarked;
