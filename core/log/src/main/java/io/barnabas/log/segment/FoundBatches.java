package io.barnabas.log.segment;

import io.barnabas.world.FileRegion;

/**
 * The consecutive batches that a read has found in one segment.
 *
 * @param region the batches, which may be none
 * @param cut whether more batches did not fit into the byte limit
 */
public record FoundBatches(FileRegion region, boolean cut) {}
