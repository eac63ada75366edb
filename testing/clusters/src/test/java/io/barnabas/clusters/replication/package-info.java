/**
 * Tests of leaders and followers: high watermarks, reads from followers, deletions, throttles and
 * slow nodes. Start at {@code HighWatermarkTest}.
 */
@NullMarked
package io.barnabas.clusters.replication;

import org.jspecify.annotations.NullMarked;
