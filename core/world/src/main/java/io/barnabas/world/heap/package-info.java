/**
 * Divides a node's heap. {@link io.barnabas.world.heap.HeapShare} declares all shares, and {@link
 * io.barnabas.world.heap.HeapAccount} keeps their sum below the heap.
 */
@NullMarked
package io.barnabas.world.heap;

import org.jspecify.annotations.NullMarked;
