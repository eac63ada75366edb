package io.barnabas.quorum.ratis.transport;

import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.util.ExitUtils;

/** The settings of Ratis and its Netty that hold for the whole JVM. */
public final class RatisGlobals {
  /** gRPC logs through another library; held here so that its level stays. */
  private static final Logger GRPC_LOG = Logger.getLogger("org.apache.ratis.thirdparty");

  private static final String NETTY = "org.apache.ratis.thirdparty.io.netty.";

  private RatisGlobals() {}

  /**
   * Ratis would end the JVM when an exception leaves any thread, and when its port is taken; and
   * its Netty would unpack native libraries into the directory for temporary files.
   */
  public static void configure() {
    setIfAbsent(NETTY + "transport.noNative", "true");
    setIfAbsent(NETTY + "allocator.numDirectArenas", "2");
    setIfAbsent(NETTY + "allocator.numHeapArenas", "1");
    setIfAbsent(NETTY + "allocator.useCacheForAllThreads", "false");
    GRPC_LOG.setLevel(Level.WARNING);
    Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    ExitUtils.disableSystemExit();
    ExitUtils.setTerminateOnUncaughtException(false);
    Thread.setDefaultUncaughtExceptionHandler(before);
  }

  private static void setIfAbsent(String property, String value) {
    if (System.getProperty(property) == null) {
      System.setProperty(property, value);
    }
  }
}
