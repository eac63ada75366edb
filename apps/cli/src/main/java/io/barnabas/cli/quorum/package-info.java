/**
 * The commands that repair the quorum. They work on the data directory of a stopped controller.
 * Start at {@link io.barnabas.cli.quorum.RecoverCommand}.
 */
@NullMarked
package io.barnabas.cli.quorum;

import org.jspecify.annotations.NullMarked;
