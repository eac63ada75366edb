/**
 * The quotas of users and client ids: how much of each the clients of this node have taken, and for
 * how long they have to pause. Start at {@link io.barnabas.server.quotas.Quotas}.
 */
@NullMarked
package io.barnabas.server.quotas;

import org.jspecify.annotations.NullMarked;
