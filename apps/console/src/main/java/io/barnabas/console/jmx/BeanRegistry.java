package io.barnabas.console.jmx;

import io.barnabas.world.heap.HeapAllowance;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import javax.management.JMException;
import javax.management.MBeanServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers and unregisters MBeans so that an MBean server matches a changing list. Not
 * thread-safe.
 */
final class BeanRegistry {
  private static final Logger LOG = LoggerFactory.getLogger(BeanRegistry.class);

  /** An upper estimate for an MBean with its server's entries, apart from the text of its name. */
  private static final int BEAN_BYTES = 900;

  private final MBeanServer server;
  private final Optional<HeapAllowance> heap;
  private final Map<Object, List<Bean>> registered = new HashMap<>();

  /**
   * Creates an empty registry.
   *
   * @param heap limits the memory of the MBeans, where clients determine their number
   */
  BeanRegistry(MBeanServer server, Optional<HeapAllowance> heap) {
    this.server = server;
    this.heap = heap;
  }

  /**
   * Removes the sets that are not in the list, and registers the new ones until the heap share is
   * full.
   */
  void update(List<BeanSet> wanted) {
    Set<Object> gone = new HashSet<>(registered.keySet());
    wanted.forEach(each -> gone.remove(each.key()));
    // A topic that was created again has a new key, but the same names. So removals come first.
    for (Object key : gone) {
      List<Bean> beans = Objects.requireNonNull(registered.remove(key));
      beans.forEach(this::unregister);
      heap.ifPresent(share -> share.add(-bytesOf(beans)));
    }
    for (BeanSet each : wanted) {
      if (!registered.containsKey(each.key())) {
        List<Bean> beans = each.beans().get();
        if (heap.isPresent() && !heap.get().tryTake(bytesOf(beans))) {
          heap.get().recordRefusal();
          return;
        }
        beans.forEach(this::register);
        registered.put(each.key(), beans);
      }
    }
  }

  void tick() {
    registered.values().forEach(beans -> beans.forEach(Bean::tick));
  }

  /**
   * Estimates the heap that the MBeans use. Each name counts twice, because the MBean server stores
   * it twice.
   */
  private static long bytesOf(List<Bean> beans) {
    return beans.stream()
        .mapToLong(it -> BEAN_BYTES + 2L * it.objectName().getCanonicalName().length())
        .sum();
  }

  private void register(Bean bean) {
    try {
      server.registerMBean(bean, bean.objectName());
    } catch (JMException e) {
      LOG.warn("The MBean {} cannot be registered", bean.objectName(), e);
    }
  }

  private void unregister(Bean bean) {
    try {
      server.unregisterMBean(bean.objectName());
    } catch (JMException e) {
      LOG.warn("The MBean {} cannot be removed", bean.objectName(), e);
    }
  }
}
