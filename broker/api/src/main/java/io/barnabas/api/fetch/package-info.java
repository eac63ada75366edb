/**
 * Lets a fetch wait until enough records are available, independently of what it reads. Start at
 * {@link io.barnabas.api.fetch.FetchWait}.
 */
@NullMarked
package io.barnabas.api.fetch;

import org.jspecify.annotations.NullMarked;
