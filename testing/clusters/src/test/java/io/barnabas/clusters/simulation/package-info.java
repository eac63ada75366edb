/**
 * One simulated cluster with everything in it: real nodes on an in-memory quorum, clients that
 * speak the protocol, an operator, all faults that the world has, and a model of what users were
 * promised. One seed is one run; the same seed is the same run.
 *
 * <p>Start reading at {@code Simulation}, which is the course of a run, and at {@code
 * SimulatedFeature}, by which each subpackage joins it. A {@code Plan} says what a seed has. Faults
 * come at random times ({@code Faults}), and between a decision and its news ({@code AimedFaults}).
 * The package {@code suite} lists the features, runs the seeds, and has the planted bugs.
 */
@NullMarked
package io.barnabas.clusters.simulation;

import org.jspecify.annotations.NullMarked;
