/**
 * Owns ShareFetch, ShareAcknowledge and their share sessions. Start at {@link
 * io.barnabas.queues.fetch.ShareFetchHandler}.
 */
@NullMarked
package io.barnabas.queues.fetch;

import org.jspecify.annotations.NullMarked;
