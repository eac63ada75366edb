/**
 * Runs the code behind the command line against a simulated cluster. Start at {@link
 * io.barnabas.clusters.simulation.tools.Tools}.
 */
@NullMarked
package io.barnabas.clusters.simulation.tools;

import org.jspecify.annotations.NullMarked;
