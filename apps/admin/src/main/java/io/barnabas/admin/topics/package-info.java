/**
 * Topics, their partitions' offsets and their replicas' progress; creation, trimming and deletion.
 * Start at {@link io.barnabas.admin.topics.TopicView}.
 */
@NullMarked
package io.barnabas.admin.topics;

import org.jspecify.annotations.NullMarked;
