/** Tests of the nodes' disks that need no root and mount nothing. */
@NullMarked
package io.barnabas.chaos.site;

import org.jspecify.annotations.NullMarked;
