/**
 * Implements mirrors, which are exact copies of another cluster's topics. Start at {@link
 * MirrorFeature}, which registers the operators' requests, the reports, the copiers on the
 * partition leaders and the loops on the active controller.
 */
@NullMarked
package io.barnabas.mirror;

import org.jspecify.annotations.NullMarked;
