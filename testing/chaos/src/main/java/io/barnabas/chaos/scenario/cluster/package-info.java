/**
 * Changes topics and checks them at every node. Also reads a node's metadata, files, log and
 * memory.
 *
 * <p>Start reading at TopicChanges and ClusterView.
 */
@NullMarked
package io.barnabas.chaos.scenario.cluster;

import org.jspecify.annotations.NullMarked;
