/**
 * The follower's side of replication: it fetches records from leaders, appends and flushes them,
 * and truncates logs that diverge. Start at {@link io.barnabas.replica.fetcher.LeaderFetcher}.
 *
 * <pre>
 * Fetchers                 one for the node
 *   LeaderFetchers         one for each leader that the node follows
 *     LeaderFetcher        one platform thread and one connection
 *       FetchPlan          which partitions the next request names
 *       FollowedPartition  applies one partition's response to its log
 *       StreamFetcher      a second thread and connection, for streamed partitions
 * </pre>
 *
 * <p>A fetcher repeats one round: send a Fetch request, append the response's batches, and wait
 * until they are durable. The invariant is that a fetch offset never exceeds the follower's durable
 * end, because the leader advances the high watermark by it. A partition that fails is paused with
 * a backoff, and the other partitions continue.
 *
 * <p>Role changes reach a fetcher from other threads, under its monitor. Only the fetcher's thread
 * truncates a followed log. It also appends, except while it has moved the partition to its stream.
 */
@NullMarked
package io.barnabas.replica.fetcher;

import org.jspecify.annotations.NullMarked;
