/** What a node tells about tiered storage. Start with {@link TieringReport}. */
@NullMarked
package io.barnabas.reports.tiering;

import org.jspecify.annotations.NullMarked;
