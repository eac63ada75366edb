/**
 * What a replica needs of tiered storage. Start with {@link io.barnabas.replica.remote.RemoteLog},
 * which the tiering feature implements.
 */
@NullMarked
package io.barnabas.replica.remote;

import org.jspecify.annotations.NullMarked;
