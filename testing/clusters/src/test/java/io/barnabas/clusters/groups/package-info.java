/**
 * Tests of group coordinators that are deposed or die while clients commit offsets. Start at {@code
 * DeposedCoordinatorTest}.
 */
@NullMarked
package io.barnabas.clusters.groups;

import org.jspecify.annotations.NullMarked;
