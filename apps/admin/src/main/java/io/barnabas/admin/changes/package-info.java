/**
 * Changes that can lose or repeat data, in two steps: a plan shows the effect, and its confirmation
 * applies that plan, or is refused if the effect has become worse since. Start at {@link
 * io.barnabas.admin.changes.Effect}.
 */
@NullMarked
package io.barnabas.admin.changes;

import org.jspecify.annotations.NullMarked;
