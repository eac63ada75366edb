/**
 * The Helm chart on a Kubernetes that {@code testing/kubernetes/run} has started. Start with {@link
 * io.barnabas.chaos.scenario.kubernetes.KubernetesRun}.
 */
@NullMarked
package io.barnabas.chaos.scenario.kubernetes;

import org.jspecify.annotations.NullMarked;
