/**
 * Owns the APIs of classic, consumer and streams groups and of committed offsets, and the topic
 * {@code __consumer_offsets}. The decisions are in the package {@code machine}. Start at {@link
 * io.barnabas.groups.GroupsFeature}.
 */
@NullMarked
package io.barnabas.groups;

import org.jspecify.annotations.NullMarked;
