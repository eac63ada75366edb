/**
 * Injects and heals the faults of a plan. Start reading at {@link
 * io.barnabas.chaos.nemesis.Nemesis}.
 */
@NullMarked
package io.barnabas.chaos.nemesis;

import org.jspecify.annotations.NullMarked;
