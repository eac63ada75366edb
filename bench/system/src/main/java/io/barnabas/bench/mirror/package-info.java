/** The throughput of mirroring, compared with MirrorMaker 2. */
@NullMarked
package io.barnabas.bench.mirror;

import org.jspecify.annotations.NullMarked;
