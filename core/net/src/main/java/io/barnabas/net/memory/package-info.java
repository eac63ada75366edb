/**
 * Owns the memory of client connections and its bounds: receive buffers outside the heap, and the
 * heap of requests that are parsed or wait. Start at {@link io.barnabas.net.memory.RequestMemory}.
 */
@NullMarked
package io.barnabas.net.memory;

import org.jspecify.annotations.NullMarked;
