/**
 * The diagnosis commands {@code explain} and {@code events}. Start at {@link
 * io.barnabas.cli.explain.ExplainCommand}.
 */
@NullMarked
package io.barnabas.cli.explain;

import org.jspecify.annotations.NullMarked;
