/**
 * The controller's decisions about mirrors. {@link DirectMirror} decides operators' requests; the
 * other commands come from the loop that follows a source.
 */
@NullMarked
package io.barnabas.metadata.mirroring;

import org.jspecify.annotations.NullMarked;
