/**
 * The active controller's loop for each mirror. It follows the source's topics, settings, groups,
 * ACLs and quotas, and drives promotions. Start with {@code MirrorLoop}.
 */
@NullMarked
package io.barnabas.mirror.control;

import org.jspecify.annotations.NullMarked;
