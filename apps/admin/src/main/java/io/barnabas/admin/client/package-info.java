/**
 * Requests to chosen nodes, which Kafka's admin client cannot send, and their deadlines. Start at
 * {@link io.barnabas.admin.client.NodeClient}.
 */
@NullMarked
package io.barnabas.admin.client;

import org.jspecify.annotations.NullMarked;
