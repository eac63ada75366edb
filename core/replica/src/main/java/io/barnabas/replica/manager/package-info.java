/**
 * Keeps the replicas of a node in line with the newest metadata image. The package opens, creates,
 * moves and deletes replicas, passes their roles and settings to them, and takes corrupt ones out
 * of service. Start at {@link io.barnabas.replica.manager.Replicas}.
 *
 * <pre>
 * metadata image --> Replicas --+--> DirectoryRoles        leaders and followers
 *                               +--> DirectoryReconciler   open, create, delete, recover
 * </pre>
 *
 * <p>Each data directory has one platform thread for each of those two jobs. So a hung disk delays
 * only its own replicas, and an election does not wait while other replicas are opened. Each thread
 * applies the newest image in a pass, skips images that it was too slow for, and repeats a pass
 * that has failed.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>No replica is opened before all data directories have been compared with the first image.
 *   <li>A replica is served only when the records in its log are durable.
 *   <li>A replica's files are deleted only if the newest image does not assign it to this node
 *       either. Folders that the metadata does not know are set aside, not deleted.
 * </ul>
 */
@NullMarked
package io.barnabas.replica.manager;

import org.jspecify.annotations.NullMarked;
