package io.barnabas.quorum.ratis.transport;

import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.util.ExitUtils;

/** The settings of Ratis and its Netty that hold for the whole JVM. */
public final class RatisGlobals {
  /**
   * The java.util.logging logger that gRPC uses. This reference keeps it, and so its level, from
   * being garbage collected.
   */
  private static final Logger GRPC_LOG = Logger.getLogger("org.apache.ratis.thirdparty");

  private static final String NETTY = "org.apache.ratis.thirdparty.io.netty.";

  private RatisGlobals() {}

  /**
   * Applies JVM-wide settings for Ratis and its Netty. Without them Ratis would exit the JVM on any
   * uncaught exception or if its port is in use, and Netty would unpack native libraries into the
   * temporary directory.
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
