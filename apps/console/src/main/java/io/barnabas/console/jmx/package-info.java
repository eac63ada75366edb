/**
 * Kafka's MBeans, for tools that read them over JMX. Start at {@link
 * io.barnabas.console.jmx.KafkaBeans}.
 */
@NullMarked
package io.barnabas.console.jmx;

import org.jspecify.annotations.NullMarked;
