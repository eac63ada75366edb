/**
 * Scenarios in which applications move to another cluster through a mirror. Start with {@link
 * io.barnabas.chaos.scenario.mirror.Move}.
 */
@NullMarked
package io.barnabas.chaos.scenario.mirror;

import org.jspecify.annotations.NullMarked;
