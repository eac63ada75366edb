/**
 * Explains why a client cannot connect, why its requests are refused, and why they are slow. Start
 * at {@link io.barnabas.admin.explain.client.ClientExplainer}.
 */
@NullMarked
package io.barnabas.admin.explain.client;

import org.jspecify.annotations.NullMarked;
