/**
 * {@code barnabas mirror}: exact copies of another cluster's topics. Start with {@link
 * MirrorCommand}.
 */
@NullMarked
package io.barnabas.cli.mirror;

import org.jspecify.annotations.NullMarked;
