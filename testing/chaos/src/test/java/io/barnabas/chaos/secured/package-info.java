/** Which logins of a secured run have an excuse for a refusal. */
@NullMarked
package io.barnabas.chaos.secured;

import org.jspecify.annotations.NullMarked;
