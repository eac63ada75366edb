/**
 * Shows, changes and promotes mirrors, and examines their sources with ordinary clients. Start with
 * {@link MirrorView} and {@link MirrorControl}.
 */
@NullMarked
package io.barnabas.admin.mirror;

import org.jspecify.annotations.NullMarked;
