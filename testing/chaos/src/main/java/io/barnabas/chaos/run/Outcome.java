package io.barnabas.chaos.run;

import io.barnabas.chaos.check.Transaction;
import io.barnabas.chaos.clients.Workload;
import io.barnabas.chaos.nemesis.FaultInterval;
import java.util.List;
import java.util.Map;

/**
 * What a run has shown.
 *
 * @param plan what it did
 * @param work what clients saw
 * @param transactions of all producers; none in a run without transactions
 * @param features the figures of a run with everything, by name; otherwise none
 * @param bars the faults
 * @param beginMs when the first fault could strike, in milliseconds since the beginning
 * @param endMs when the clients ended, in milliseconds since the beginning
 */
public record Outcome(
    RunPlan plan,
    Workload work,
    List<Transaction> transactions,
    Map<String, Long> features,
    List<FaultInterval> bars,
    long beginMs,
    long endMs) {}
