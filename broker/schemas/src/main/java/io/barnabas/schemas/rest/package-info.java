/**
 * Owns Confluent's REST API as functions: a request and the registry's state in, a response and the
 * records to write out. Start at {@link io.barnabas.schemas.rest.Routes}.
 */
@NullMarked
package io.barnabas.schemas.rest;

import org.jspecify.annotations.NullMarked;
