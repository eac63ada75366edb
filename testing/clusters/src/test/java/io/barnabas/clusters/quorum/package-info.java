/**
 * Tests of how nodes join and leave a cluster, and how their requests reach the active controller.
 * Start at {@code MembershipTest}.
 */
@NullMarked
package io.barnabas.clusters.quorum;

import org.jspecify.annotations.NullMarked;
