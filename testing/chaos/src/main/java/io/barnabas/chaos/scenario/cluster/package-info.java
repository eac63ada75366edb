/**
 * The clients of scenarios, and the checks of what was acknowledged to them: records, commits and
 * changes of topics. Also reads a node's metadata, files, log and memory.
 *
 * <p>Start reading at Ledger, Traffic and TopicChanges.
 */
@NullMarked
package io.barnabas.chaos.scenario.cluster;

import org.jspecify.annotations.NullMarked;
