/**
 * The arguments and output of {@code acls}, {@code users}, {@code tokens} and {@code quotas}. Start
 * at {@link io.barnabas.cli.security.AclsCommand}.
 */
@NullMarked
package io.barnabas.cli.security;

import org.jspecify.annotations.NullMarked;
