/**
 * The checks that a pod of the Helm chart makes before its node starts or stops. Start at {@link
 * io.barnabas.admin.pod.PodStop}.
 */
@NullMarked
package io.barnabas.admin.pod;

import org.jspecify.annotations.NullMarked;
