/**
 * Owns the cluster's event history in the form in which it is reported. An {@link
 * io.barnabas.reports.events.Event} is one change with its time and cause, and an {@link
 * io.barnabas.reports.events.EventsQuery} asks any broker for the events of partitions and nodes.
 */
@NullMarked
package io.barnabas.reports.events;

import org.jspecify.annotations.NullMarked;
