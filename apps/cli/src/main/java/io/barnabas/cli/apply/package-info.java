/**
 * The commands {@code apply} and {@code export}, and what a node applies as it starts. Start at
 * {@link io.barnabas.cli.apply.ApplyCommand}.
 */
@NullMarked
package io.barnabas.cli.apply;

import org.jspecify.annotations.NullMarked;
