/**
 * Divides a node's heap, so that no client and no amount of stored data can exhaust it.
 *
 * <p>Each module declares a {@link io.barnabas.world.heap.HeapShare} for every kind of data that
 * can grow. The share's owner counts upper estimates of its objects in a {@link
 * io.barnabas.world.heap.HeapAllowance}, and refuses or evicts at the limit. The {@link
 * io.barnabas.world.heap.HeapAccount} lends what is not reserved.
 *
 * <pre>
 * | reserved parts of all shares | lent to shares on demand | fixed state, garbage |
 * 0 %                                                      85 %                 100 %
 * </pre>
 *
 * <p>A share can always use its reserved part. Counting uses atomic counters and no lock, so
 * concurrent threads can exceed a limit by what each of them takes.
 */
@NullMarked
package io.barnabas.world.heap;

import org.jspecify.annotations.NullMarked;
