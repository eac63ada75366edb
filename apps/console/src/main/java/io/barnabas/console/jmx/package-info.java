/** Kafka's MBeans, for tools that read them over JMX. */
@NullMarked
package io.barnabas.console.jmx;

import org.jspecify.annotations.NullMarked;
