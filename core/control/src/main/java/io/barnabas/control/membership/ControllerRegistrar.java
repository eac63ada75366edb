package io.barnabas.control.membership;

import io.barnabas.control.ActiveController;
import io.barnabas.control.ControlDeclarations;
import io.barnabas.control.Controller;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.tasks.TaskStatus;
import java.util.Optional;
import org.apache.kafka.common.message.ControllerRegistrationRequestData;
import org.apache.kafka.common.message.ControllerRegistrationRequestData.Feature;
import org.apache.kafka.common.message.ControllerRegistrationRequestData.FeatureCollection;
import org.apache.kafka.common.message.ControllerRegistrationRequestData.Listener;
import org.apache.kafka.common.message.ControllerRegistrationRequestData.ListenerCollection;
import org.apache.kafka.common.message.ControllerRegistrationResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers this node as a controller, with the address at which other nodes reach it, and again
 * whenever the cluster metadata lacks that. It has a thread of its own, which sleeps while the
 * registration is correct.
 */
public final class ControllerRegistrar implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerRegistrar.class);
  private static final long MILLISECOND_NANOS = 1_000_000;
  private static final long RETRY_NANOS = 100 * MILLISECOND_NANOS;
  private static final long REFUSED_NANOS = 5_000 * MILLISECOND_NANOS;
  private static final int TIMEOUT_MS = 2_000;

  private final MetadataRecord.ControllerImage self;
  private final Controller controller;
  private final ActiveController activeController;
  private final Signal signal;
  private final TaskStatus status;
  private final WorldThread thread;

  /**
   * Starts the thread that registers this node as a controller whenever the cluster metadata lacks
   * its current registration.
   */
  public ControllerRegistrar(
      World world, NodeIdentity self, Controller controller, ActiveController activeController) {
    this.self = self.asController();
    this.controller = controller;
    this.activeController = activeController;
    signal = new Signal(world);
    status = world.tasks().of(ControlDeclarations.CONTROLLER_REGISTRATION);
    controller.onImage(image -> signal.wake());
    controller.onLeadership(leadership -> signal.abandonAwait());
    thread = world.threads().startVirtual("controller-registrar", this::run);
  }

  private void run() {
    while (!signal.isClosed()) {
      if (self.equals(controller.image().controllers().get(self.id()))) {
        status.succeeded();
        signal.pause();
      } else {
        register();
      }
    }
  }

  private void register() {
    signal.clearAbandoned();
    Optional<? extends ApiMessage> response =
        signal.await(activeController.send(request(), TIMEOUT_MS), TIMEOUT_MS * MILLISECOND_NANOS);
    if (response.isPresent() && response.get() instanceof ControllerRegistrationResponseData told) {
      Errors error = Errors.forCode(told.errorCode());
      if (error == Errors.NONE) {
        // The image with the registration arrives later.
        signal.pause(RETRY_NANOS);
        return;
      }
      if (error != Errors.NOT_CONTROLLER) {
        LOG.warn(
            "The active controller refuses to register this node as a controller: {}",
            told.errorMessage());
        status.failed(String.valueOf(told.errorMessage()));
        signal.pause(REFUSED_NANOS);
        return;
      }
    }
    signal.pause(RETRY_NANOS);
  }

  private ControllerRegistrationRequestData request() {
    ListenerCollection listeners = new ListenerCollection();
    for (MetadataRecord.Endpoint endpoint : self.endpoints()) {
      listeners.add(
          new Listener()
              .setName(endpoint.listener())
              .setHost(endpoint.host())
              .setPort(endpoint.port())
              .setSecurityProtocol(SecurityProtocol.forName(endpoint.securityProtocol()).id));
    }
    FeatureCollection features = new FeatureCollection();
    for (MetadataRecord.FeatureRange range : self.features()) {
      features.add(
          new Feature()
              .setName(range.name())
              .setMinSupportedVersion(range.minLevel())
              .setMaxSupportedVersion(range.maxLevel()));
    }
    return new ControllerRegistrationRequestData()
        .setControllerId(self.id())
        .setIncarnationId(self.incarnation())
        .setListeners(listeners)
        .setFeatures(features);
  }

  /** Stops the registration thread, and waits for it to end. */
  @Override
  public void close() {
    signal.close();
    thread.join();
  }
}
