package io.barnabas.console.jmx;

import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.DynamicMBean;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import javax.management.ObjectName;
import javax.management.ReflectionException;

/**
 * An MBean with a read-only attribute for each metric of a group, such as Kafka's raft-metrics.
 *
 * @param values reads all attributes, by name
 */
record MetricGroup(ObjectName objectName, Supplier<Map<String, ?>> values)
    implements DynamicMBean, Bean {
  MetricGroup(String name, Supplier<Map<String, ?>> values) {
    this(Bean.named(name), values);
  }

  @Override
  public Object getAttribute(String name) throws AttributeNotFoundException {
    Object value = values.get().get(name);
    if (value == null) {
      throw new AttributeNotFoundException(name);
    }
    return value;
  }

  @Override
  public AttributeList getAttributes(String[] names) {
    Map<String, ?> all = values.get();
    return new AttributeList(
        Stream.of(names)
            .filter(all::containsKey)
            .map(name -> new Attribute(name, all.get(name)))
            .toList());
  }

  @Override
  public MBeanInfo getMBeanInfo() {
    MBeanAttributeInfo[] attributes =
        values.get().entrySet().stream()
            .map(it ->
                new MBeanAttributeInfo(it.getKey(), typeOf(it.getValue()), "", true, false, false))
            .toArray(MBeanAttributeInfo[]::new);
    return new MBeanInfo(MetricGroup.class.getName(), "", attributes, null, null, null);
  }

  private static String typeOf(Object value) {
    return (value instanceof Double ? double.class : value.getClass()).getName();
  }

  @Override
  public void setAttribute(Attribute attribute) throws AttributeNotFoundException {
    throw new AttributeNotFoundException(attribute.getName() + " is read-only.");
  }

  /** Sets nothing, and returns the empty list of the attributes that were set. */
  @Override
  public AttributeList setAttributes(AttributeList attributes) {
    return new AttributeList();
  }

  @Override
  public Object invoke(String action, Object[] arguments, String[] signature)
      throws ReflectionException {
    throw new ReflectionException(new NoSuchMethodException(action));
  }
}
