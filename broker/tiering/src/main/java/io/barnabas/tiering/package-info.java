/** Tiered storage: closed segments in an object store. Start with {@link TieringFeature}. */
@NullMarked
package io.barnabas.tiering;

import org.jspecify.annotations.NullMarked;
