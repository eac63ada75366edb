/**
 * The history of a cluster as one list: the controller's events and those of the groups. Start at
 * {@link io.barnabas.admin.events.EventFeed}.
 */
@NullMarked
package io.barnabas.admin.events;

import org.jspecify.annotations.NullMarked;
