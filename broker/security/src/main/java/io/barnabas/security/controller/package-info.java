/**
 * The controller listener, which carries both the quorum's gRPC and Kafka requests.
 *
 * <p>Owns which connections reach the quorum, which knows no ACLs, and how a node authenticates at
 * other controllers. Start at {@link io.barnabas.security.controller.ControllerPort}.
 */
@NullMarked
package io.barnabas.security.controller;

import org.jspecify.annotations.NullMarked;
