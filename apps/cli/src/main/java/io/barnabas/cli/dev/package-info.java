/**
 * {@code barnabas dev}, which runs a local cluster for development and experiments.
 *
 * <p>This package owns the nodes' settings files and processes, and the messages about them. No
 * node process outlives the command, and a cluster created with {@code --dir} can be started again.
 * Start at {@link io.barnabas.cli.dev.DevCommand}.
 */
@NullMarked
package io.barnabas.cli.dev;

import org.jspecify.annotations.NullMarked;
