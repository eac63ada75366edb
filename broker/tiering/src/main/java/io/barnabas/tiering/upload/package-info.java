/**
 * What changes the segments in the bucket: leaders' uploads and retention, and the sweep. Start
 * with {@link LedPartitions}.
 */
@NullMarked
package io.barnabas.tiering.upload;

import org.jspecify.annotations.NullMarked;
