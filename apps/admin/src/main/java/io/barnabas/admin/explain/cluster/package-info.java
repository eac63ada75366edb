/**
 * Explains the cluster or one node: the problems that {@code cluster status} finds, with their
 * causes, and what fills a disk or loads a node. Start at {@link
 * io.barnabas.admin.explain.cluster.ClusterExplainer}.
 */
@NullMarked
package io.barnabas.admin.explain.cluster;

import org.jspecify.annotations.NullMarked;
