/**
 * The base of all commands that connect to a cluster. Owns their bootstrap addresses and client
 * settings. Promises a table for people, and JSON with {@code --json}. Start at {@link
 * io.barnabas.cli.client.ClientCommand}.
 */
@NullMarked
package io.barnabas.cli.client;

import org.jspecify.annotations.NullMarked;
