/**
 * JMH benchmarks of decoding requests and encoding responses. They are in the package of the
 * connections, because they measure classes that are not public.
 */
@NullMarked
package io.barnabas.net.server;

import org.jspecify.annotations.NullMarked;
