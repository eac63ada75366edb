/**
 * Describes the parts of a log that are to be copied to tiered storage. Start with {@link
 * io.barnabas.log.tiered.LogUploads}.
 */
@NullMarked
package io.barnabas.log.tiered;

import org.jspecify.annotations.NullMarked;
