/**
 * Queues: share groups (KIP-932) and their dead letters (KIP-1191). Start at {@code QueuesFeature}.
 */
@NullMarked
package io.barnabas.queues;

import org.jspecify.annotations.NullMarked;
