/**
 * All replicas of a node, kept in line with the newest metadata image.
 *
 * <p>Owns which replicas are open and in which data directory: opens, moves and deletes them, gives
 * them their roles, and replaces corrupt ones. A hung disk delays only its own replicas. Start at
 * {@link io.barnabas.replica.manager.Replicas}.
 */
@NullMarked
package io.barnabas.replica.manager;

import org.jspecify.annotations.NullMarked;
