/**
 * How an endpoint of the JSON API is declared, and what its handler is given. Start at {@link
 * io.barnabas.console.endpoint.Endpoint}.
 */
@NullMarked
package io.barnabas.console.endpoint;

import org.jspecify.annotations.NullMarked;
