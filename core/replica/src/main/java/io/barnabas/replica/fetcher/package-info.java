/**
 * The follower's side of replication: fetches records from leaders, appends and fsyncs them, and
 * truncates logs that diverge.
 *
 * <p>Owns one thread for each leader. A fetch tells the leader only of records that are on disk.
 * Start at {@link io.barnabas.replica.fetcher.LeaderFetcher}.
 */
@NullMarked
package io.barnabas.replica.fetcher;

import org.jspecify.annotations.NullMarked;
