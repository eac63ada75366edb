/**
 * Data directories of released versions: what is written to them, how they are archived, and how a
 * test opens them again. Start reading at {@link io.barnabas.harness.released.ReleasedData}.
 */
@NullMarked
package io.barnabas.harness.released;

import org.jspecify.annotations.NullMarked;
