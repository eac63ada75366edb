/**
 * Owns and bounds the memory of client connections: receive buffers outside the heap, and the heap
 * of requests that are being parsed or that wait. Start at {@link
 * io.barnabas.net.memory.RequestMemory}.
 *
 * <pre>
 * receiving   RequestMemory   off-heap buffers; a reader waits for space
 * parsing     HeavyRequests   heap of large requests; a reader waits its turn
 * waiting     WaitingMemory   heap of pending calls; connections are closed
 * </pre>
 *
 * <p>All connections share these thread-safe objects. Requests are divided into lanes with separate
 * limits, so that large, stuck or unauthenticated requests cannot block the rest.
 */
@NullMarked
package io.barnabas.net.memory;

import org.jspecify.annotations.NullMarked;
