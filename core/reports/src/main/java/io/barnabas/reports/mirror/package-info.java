/**
 * Reports on mirrors. {@link MirrorsQuery} asks for mirrors and their topics, and {@link
 * MirrorPartitionsQuery} for the partitions that a node leads.
 */
@NullMarked
package io.barnabas.reports.mirror;

import org.jspecify.annotations.NullMarked;
