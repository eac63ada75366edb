/** The group coordinator's APIs for share groups. Start with {@link ShareGroups}. */
@NullMarked
package io.barnabas.groups.share;

import org.jspecify.annotations.NullMarked;
