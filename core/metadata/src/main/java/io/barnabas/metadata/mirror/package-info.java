/**
 * What the metadata says about mirrors, as plain values: {@link Mirror} and {@link MirrorTopic}.
 */
@NullMarked
package io.barnabas.metadata.mirror;

import org.jspecify.annotations.NullMarked;
