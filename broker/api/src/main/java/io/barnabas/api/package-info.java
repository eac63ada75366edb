/**
 * Owns the contract between a node and its features, and the helpers that all handlers use. Each
 * Kafka API has one handler class, whose comment begins with the versions that it serves. Start at
 * {@link io.barnabas.api.Feature}, then {@link io.barnabas.api.Route}.
 */
@NullMarked
package io.barnabas.api;

import org.jspecify.annotations.NullMarked;
