/**
 * What {@code --everything} adds to a run with random faults: tiered storage, mirrors in both
 * directions, an operator, and checks of the cluster's own verdict. Start reading at {@link
 * io.barnabas.chaos.everything.Everything}.
 */
@NullMarked
package io.barnabas.chaos.everything;

import org.jspecify.annotations.NullMarked;
