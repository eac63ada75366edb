/**
 * Share groups: their unfinished records, and the redrive of their dead letters. Start at {@link
 * io.barnabas.admin.queues.QueueView} and {@link io.barnabas.admin.queues.Redriver}.
 */
@NullMarked
package io.barnabas.admin.queues;

import org.jspecify.annotations.NullMarked;
