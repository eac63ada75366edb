/**
 * The scenario quorum-journey, with one class for each step. Start reading at {@link
 * io.barnabas.chaos.scenario.quorum.QuorumJourneyScenario}.
 */
@NullMarked
package io.barnabas.chaos.scenario.quorum;

import org.jspecify.annotations.NullMarked;
