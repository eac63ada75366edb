/**
 * The YAML files that declare a cluster's topics, users, ACLs, quotas and schemas: their syntax,
 * their limits, their ownership, and the errors that name a line and a key. Nothing here contacts a
 * cluster. Start at {@link io.barnabas.admin.declared.Declaration}.
 */
@NullMarked
package io.barnabas.admin.declared;

import org.jspecify.annotations.NullMarked;
