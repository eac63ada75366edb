/**
 * Mirrors: exact copies of another cluster's topics. {@link MirrorFeature} joins the operators'
 * requests, the reports, the leaders' copiers and the active controller's loops.
 */
@NullMarked
package io.barnabas.mirror;

import org.jspecify.annotations.NullMarked;
