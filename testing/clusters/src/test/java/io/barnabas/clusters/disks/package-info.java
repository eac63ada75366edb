/**
 * Tests of disks and data directories that are full, hung, missing, replaced or restored from a
 * backup. Start at {@code SeveralDirectoriesTest}.
 */
@NullMarked
package io.barnabas.clusters.disks;

import org.jspecify.annotations.NullMarked;
