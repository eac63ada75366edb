package io.barnabas.console.jmx;

import java.util.List;
import java.util.function.Supplier;

/**
 * MBeans that are registered and removed together, such as those of one partition.
 *
 * @param key equal for as long as the same MBeans should exist
 * @param beans creates them; called only when they are registered
 */
record BeanSet(Object key, Supplier<List<Bean>> beans) {}
