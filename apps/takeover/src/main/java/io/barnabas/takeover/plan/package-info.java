/**
 * Turns Kafka's metadata into the image that Barnabas begins with. Start at {@link
 * io.barnabas.takeover.plan.Planner}.
 */
@NullMarked
package io.barnabas.takeover.plan;

import org.jspecify.annotations.NullMarked;
