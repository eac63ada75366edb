/** The findings about mirrors. Start with {@link MirrorFindings}. */
@NullMarked
package io.barnabas.admin.explain.mirror;

import org.jspecify.annotations.NullMarked;
