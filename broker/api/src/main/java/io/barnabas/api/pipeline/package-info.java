/**
 * Routes each request to its handler. This package has the chain of interceptors, the set of APIs
 * of each listener, and the client for the node's own requests. Start at {@link
 * io.barnabas.api.pipeline.RequestPipeline}, then {@link io.barnabas.api.pipeline.InternalClient}.
 */
@NullMarked
package io.barnabas.api.pipeline;

import org.jspecify.annotations.NullMarked;
