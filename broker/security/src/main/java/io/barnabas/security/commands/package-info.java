/**
 * The controller's decisions that delete ACLs, and that change SCRAM credentials and delegation
 * tokens. Start at {@link io.barnabas.security.commands.AlterScramCredentials}.
 */
@NullMarked
package io.barnabas.security.commands;

import org.jspecify.annotations.NullMarked;
