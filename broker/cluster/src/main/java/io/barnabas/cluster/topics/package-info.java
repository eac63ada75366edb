/**
 * Owns the APIs that create, extend and delete topics. Start at {@link
 * io.barnabas.cluster.topics.TopicsFeature}.
 */
@NullMarked
package io.barnabas.cluster.topics;

import org.jspecify.annotations.NullMarked;
