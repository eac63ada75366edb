/**
 * The commands that repair a running cluster's use of tiered storage. Start at {@link
 * io.barnabas.cli.tiering.TieringCommand}.
 */
@NullMarked
package io.barnabas.cli.tiering;

import org.jspecify.annotations.NullMarked;
