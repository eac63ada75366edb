/**
 * The Kafka APIs, with one handler class for each. A handler's comment begins with the versions
 * that it serves and their changes. The list of APIs for clients is derived from the handlers.
 * Start at any handler.
 */
@NullMarked
package io.barnabas.server.api;

import org.jspecify.annotations.NullMarked;
