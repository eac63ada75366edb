/**
 * Reads from the object store: shared downloads, read-ahead and the caches. Start with {@link
 * io.barnabas.tiering.read.StoreReader}.
 */
@NullMarked
package io.barnabas.tiering.read;

import org.jspecify.annotations.NullMarked;
