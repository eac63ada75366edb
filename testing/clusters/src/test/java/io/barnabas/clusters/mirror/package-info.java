/**
 * Tests of a cluster that mirrors another, from the first copy to the promotion. Start at {@code
 * MirrorFollowingTest}.
 */
@NullMarked
package io.barnabas.clusters.mirror;

import org.jspecify.annotations.NullMarked;
