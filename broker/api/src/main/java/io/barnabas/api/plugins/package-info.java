/**
 * The interfaces behind which the features use Kafka's plug-ins. The module plugins implements
 * them, and is not loaded on a node without plug-ins. Start with {@link
 * io.barnabas.api.plugins.Plugins}.
 */
@NullMarked
package io.barnabas.api.plugins;

import org.jspecify.annotations.NullMarked;
