/**
 * The history of a cluster as its readers get it. An {@link io.barnabas.reports.events.Event} is
 * one change with its time and cause, and an {@link io.barnabas.reports.events.EventsQuery} asks
 * any broker for those of partitions and nodes.
 */
@NullMarked
package io.barnabas.reports.events;

import org.jspecify.annotations.NullMarked;
