/**
 * Owns Fetch for consumers and followers, with fetch sessions. Start at {@link
 * io.barnabas.records.fetch.FetchHandler}.
 */
@NullMarked
package io.barnabas.records.fetch;

import org.jspecify.annotations.NullMarked;
