/**
 * Reports the node's table of clients, as far as the caller's ACLs allow. Start at {@link
 * io.barnabas.diagnostics.clients.ClientsFeature}.
 */
@NullMarked
package io.barnabas.diagnostics.clients;

import org.jspecify.annotations.NullMarked;
