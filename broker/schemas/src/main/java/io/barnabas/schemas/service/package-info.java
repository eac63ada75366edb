/**
 * Owns a request's way through the registry: HTTP, authentication, retries and the audit. Start at
 * {@link io.barnabas.schemas.service.RestService}.
 */
@NullMarked
package io.barnabas.schemas.service;

import org.jspecify.annotations.NullMarked;
