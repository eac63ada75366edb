/**
 * The YAML file that declares a cluster's topics, users, ACLs, quotas and schemas: its syntax, its
 * limits, and the errors that name a line and a key. Nothing here contacts a cluster. Start at
 * {@link io.barnabas.admin.declared.Declaration}.
 */
@NullMarked
package io.barnabas.admin.declared;

import org.jspecify.annotations.NullMarked;
