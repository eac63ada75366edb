/**
 * A whole cluster in the simulated world: real nodes on an in-memory quorum, clients that speak the
 * protocol, all faults that the world has, and a checker of what the clients were told. One seed is
 * one run; the same seed is the same run.
 *
 * <p>Start reading at {@code WholeClusterSimulationTest}, then {@code WholeClusterRun}; what counts
 * as wrong is in {@code HistoryChecker}. Faults come at random times ({@code Faults}), and between
 * a decision and its news ({@code AimedFaults}). The features have runs of their own on the same
 * nodes with the same faults, in the subpackages. {@code SafetyRules} lists the rules that all
 * these runs guard.
 */
@NullMarked
package io.barnabas.clusters.simulation;

import org.jspecify.annotations.NullMarked;
