/**
 * The leaders' side of a mirror: it fetches the source's batches as a consumer, and appends them
 * unchanged. {@link io.barnabas.mirror.copy.Copiers} follows the metadata image. Each mirror has a
 * {@code SourceRouter}, which finds the source's leaders, and a {@code SourceFetcher} for each of
 * them. {@code CopiedPartition} decides what a response means.
 */
@NullMarked
package io.barnabas.mirror.copy;

import org.jspecify.annotations.NullMarked;
