/**
 * The controller's decisions about mirrors. {@link ApplyMirrorRequest} decides operators' requests;
 * the other commands come from the loop that follows a source.
 */
@NullMarked
package io.barnabas.mirror.commands;

import org.jspecify.annotations.NullMarked;
