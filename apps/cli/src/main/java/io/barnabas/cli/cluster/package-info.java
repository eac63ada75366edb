/**
 * The arguments and output of {@code barnabas cluster}. Start at {@link
 * io.barnabas.cli.cluster.ClusterCommand}.
 */
@NullMarked
package io.barnabas.cli.cluster;

import org.jspecify.annotations.NullMarked;
