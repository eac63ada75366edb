/**
 * Owns the parts of a node that the tests of handlers need, without connections. Start at {@link
 * io.barnabas.api.simulated.DataNode} and {@link io.barnabas.api.simulated.ControlNode}. Tests of
 * whole nodes connect with {@link io.barnabas.api.simulated.TestClient}.
 */
@NullMarked
package io.barnabas.api.simulated;

import org.jspecify.annotations.NullMarked;
