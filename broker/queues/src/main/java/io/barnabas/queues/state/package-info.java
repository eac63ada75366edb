/**
 * Owns the share coordinator: which records of a partition a share group has finished, and how
 * often the others were delivered. Start at {@link ShareStateMachine}. {@link ShareStateFeature}
 * lists its APIs, and {@link ShareStateClient} calls them for partition leaders and group
 * coordinators.
 */
@NullMarked
package io.barnabas.queues.state;

import org.jspecify.annotations.NullMarked;
