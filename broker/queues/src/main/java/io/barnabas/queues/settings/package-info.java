/** Owns the settings of share groups. Start at {@link ShareGroupConfig}. */
@NullMarked
package io.barnabas.queues.settings;

import org.jspecify.annotations.NullMarked;
