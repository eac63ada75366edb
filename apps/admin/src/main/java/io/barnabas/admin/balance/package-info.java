/**
 * The placement of replicas and leaders: reassignments, their throttle, and leader elections. Start
 * at {@link io.barnabas.admin.balance.MoveExecutor}.
 */
@NullMarked
package io.barnabas.admin.balance;

import org.jspecify.annotations.NullMarked;
