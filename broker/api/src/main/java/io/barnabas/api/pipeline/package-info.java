/**
 * Owns the way of a request to its handler: the chain of interceptors, the APIs of each listener,
 * and the node's own requests. Start at {@link io.barnabas.api.pipeline.RequestPipeline}, then
 * {@link io.barnabas.api.pipeline.InternalClient}.
 */
@NullMarked
package io.barnabas.api.pipeline;

import org.jspecify.annotations.NullMarked;
