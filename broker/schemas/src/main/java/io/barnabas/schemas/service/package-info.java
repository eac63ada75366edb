/**
 * Handles a registry request from end to end: HTTP, authentication, retries and auditing. Start at
 * {@link io.barnabas.schemas.service.RestService}.
 */
@NullMarked
package io.barnabas.schemas.service;

import org.jspecify.annotations.NullMarked;
