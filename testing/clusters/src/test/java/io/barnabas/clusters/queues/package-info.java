/**
 * Tests of share coordinators and dead letters on several nodes. Start at {@code
 * ShareCoordinatorTest}.
 */
@NullMarked
package io.barnabas.clusters.queues;

import org.jspecify.annotations.NullMarked;
