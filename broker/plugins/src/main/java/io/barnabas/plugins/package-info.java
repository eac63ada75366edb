/**
 * Runs Kafka's plug-ins from their unchanged jars. A node without plug-ins loads nothing of this
 * package. Start with {@link io.barnabas.plugins.NodePlugins}, which creates them, {@link
 * io.barnabas.plugins.PluginPath}, which gives each its class loader, and {@link
 * io.barnabas.plugins.PluginCalls}, through which every call of a plug-in goes.
 */
@NullMarked
package io.barnabas.plugins;

import org.jspecify.annotations.NullMarked;
