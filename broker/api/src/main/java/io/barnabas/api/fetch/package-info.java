/**
 * Owns the wait of a fetch for records, whatever it reads. Start at {@link
 * io.barnabas.api.fetch.FetchWait}.
 */
@NullMarked
package io.barnabas.api.fetch;

import org.jspecify.annotations.NullMarked;
