/**
 * A node of a test cluster: an ordinary node, with faults that its parent process switches on. No
 * release contains these classes. Start at {@link io.barnabas.testkit.node.NodeMain}.
 */
@NullMarked
package io.barnabas.testkit.node;

import org.jspecify.annotations.NullMarked;
