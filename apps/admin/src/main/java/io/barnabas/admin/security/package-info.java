/**
 * ACLs and their presets, SCRAM users, and delegation tokens. Start at {@link
 * io.barnabas.admin.security.Acls}.
 */
@NullMarked
package io.barnabas.admin.security;

import org.jspecify.annotations.NullMarked;
