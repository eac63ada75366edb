/**
 * A lock and a repeated timer for state that several threads share. Start at {@link
 * io.barnabas.world.concurrent.Mutex}.
 */
@NullMarked
package io.barnabas.world.concurrent;

import org.jspecify.annotations.NullMarked;
