/**
 * Owns the files and directories of a simulated disk, and what a crash leaves of the changes that
 * were not fsynced. Start at {@link io.barnabas.world.simulated.filesystem.FileTree}.
 */
@NullMarked
package io.barnabas.world.simulated.filesystem;

import org.jspecify.annotations.NullMarked;
