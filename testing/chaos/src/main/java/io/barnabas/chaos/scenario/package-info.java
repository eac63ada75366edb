/**
 * Scripted tests on real processes that take minutes. Owns what they share: options, the start of
 * nodes, and the report. The subpackages have the scenarios by subject.
 *
 * <p>Start reading at {@link io.barnabas.chaos.scenario.Scenario}.
 */
@NullMarked
package io.barnabas.chaos.scenario;

import org.jspecify.annotations.NullMarked;
