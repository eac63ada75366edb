package io.barnabas.net.sasl;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.barnabas.net.NetworkDeclarations;
import io.barnabas.world.Printable;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.tasks.TaskStatus;
import io.barnabas.world.tasks.TicketExpiry;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.kerberos.KerberosClientCallbackHandler;
import org.apache.kafka.common.utils.internals.Shell;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a valid Kerberos ticket, and authenticates this node at other nodes with it. Thread-safe.
 *
 * <p>Kafka's KerberosLogin is not used, because it discards the old ticket before it has a new one,
 * and its thread ends after some failures. Here the old ticket stays in use until a login succeeds.
 * The JDK contacts the KDC itself, outside {@code World}, and may wait for it for minutes.
 */
public final class KerberosIdentity implements SaslIdentity, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KerberosIdentity.class);

  private static final long LOGIN_LIMIT_NANOS = SECONDS.toNanos(30);

  /** The wall clock is read this often, because tickets expire by it and it can jump. */
  private static final long MAX_PAUSE_MS = 30_000;

  /** kinit is ended after this time, so that it cannot stop all further logins. */
  private static final long KINIT_LIMIT_MS = 60_000;

  private static final int MAX_SERVICES = 1_000;
  private static final int MAX_KINIT_CHARACTERS = 200;
  private static final int RANDOM_STEPS = 1_000;

  /** A ticket-granting ticket. The JDK adds the tickets for services to its subject. */
  private record Ticket(Subject subject, String principal, long expiresMs) {}

  private record Service(String name, String host) {}

  private final World world;
  private final KerberosAccount account;
  private final String purpose;
  private final Signal signal;

  /** Completes after the first login, with the reason if it was rejected. */
  private final CompletableFuture<Optional<String>> firstLogin = new CompletableFuture<>();

  /** The services that this node has had tickets for. */
  private final Set<Service> services = ConcurrentHashMap.newKeySet();

  private volatile Optional<Ticket> ticket = Optional.empty();
  private volatile Optional<String> lastFailure = Optional.empty();

  KerberosIdentity(World world, KerberosAccount account, String purpose) {
    this.world = world;
    this.account = account;
    this.purpose = purpose;
    signal = new Signal(world);
  }

  /** Starts the thread that logs in, and that logs in again before each ticket expires. */
  public void start(Supplier<TicketRenewal> renewal) {
    world.threads().startVirtual("barnabas-kerberos", () -> run(renewal));
  }

  /**
   * Waits for the first login. Returns why it failed if an operator must correct something, and
   * empty if it succeeded, is still in progress or may succeed later.
   */
  public Optional<String> awaitFirstRejection(long timeoutNanos) {
    return new Signal(world).await(firstLogin, timeoutNanos).flatMap(reason -> reason);
  }

  private void run(Supplier<TicketRenewal> renewal) {
    while (!signal.isClosed()) {
      pause(renew(renewal.get()));
    }
  }

  /** Waits until either clock shows that the time has passed, or until this is closed. */
  private void pause(long delayMs) {
    long dueMs = world.clock().wallTimeMillis() + delayMs;
    long leftMs = delayMs;
    while (leftMs > 0
        && signal.sleepUnlessClosed(MILLISECONDS.toNanos(Math.min(leftMs, MAX_PAUSE_MS)))) {
      leftMs = Math.min(leftMs - MAX_PAUSE_MS, dueMs - world.clock().wallTimeMillis());
    }
  }

  /** Logs in once, and reports the outcome. Returns the milliseconds until the next login. */
  private long renew(TicketRenewal renewal) {
    TaskStatus status = world.tasks().of(NetworkDeclarations.KERBEROS_TICKETS);
    status.recordAttemptStart(purpose, LOGIN_LIMIT_NANOS);
    Ticket renewed;
    try {
      renewed = logIn();
    } catch (LoginException | RuntimeException e) {
      String reason = KerberosFailure.explain(e);
      String sentences = "%s The login as %s failed: %s.".formatted(ticketState(), name(), reason);
      status.failed(purpose, sentences);
      if (!lastFailure.equals(Optional.of(reason))) {
        LOG.warn("Kerberos for {}: {}", purpose, sentences);
      }
      lastFailure = Optional.of(reason);
      boolean wasRejected = KerberosFailure.of(e).filter(it -> !it.isTemporary()).isPresent();
      firstLogin.complete(Optional.of(reason).filter(_ -> wasRejected));
      return renewal.retryDelayMs(wasRejected);
    }
    ticket = Optional.of(renewed);
    lastFailure = Optional.empty();
    world.tasks().recordTicketExpiry(new TicketExpiry(purpose, renewed.expiresMs()));
    status.succeeded(purpose);
    LOG.info("Kerberos for {}: Logged in as {}. {}", purpose, name(), ticketState());
    firstLogin.complete(Optional.empty());
    world.threads().startVirtual("barnabas-kerberos-services", () -> fetchServiceTickets(renewed));
    long nowMs = world.clock().wallTimeMillis();
    double random = world.randomness().nextInt(RANDOM_STEPS) / (double) RANDOM_STEPS;
    return renewal.delayMs(renewed.expiresMs() - nowMs, random);
  }

  private Ticket logIn() throws LoginException {
    Optional<String> kinitFailure =
        account.usesTicketCache() && ticket.isPresent() ? renewTicketCache() : Optional.empty();
    Subject subject = account.logInForTicket();
    KerberosTicket granted = subject.getPrivateCredentials(KerberosTicket.class).iterator().next();
    long expiresMs = granted.getEndTime().toInstant().toEpochMilli();
    if (account.usesTicketCache() && ticket.filter(it -> it.expiresMs() == expiresMs).isPresent()) {
      throw new LoginException(
          "the ticket cache has no newer ticket, so run kinit or use a keytab"
              + kinitFailure.map(" [%s]"::formatted).orElse(""));
    }
    return new Ticket(subject, granted.getClient().getName(), expiresMs);
  }

  /**
   * Runs kinit -R, and returns its error if it fails. The login is tried anyway, because another
   * program may have put a new ticket into the cache.
   */
  private Optional<String> renewTicketCache() {
    String[] command =
        Optional.ofNullable(account.options().get("ticketCache"))
            .map(file -> new String[] {account.kinitCommand(), "-R", "-c", file})
            .orElse(new String[] {account.kinitCommand(), "-R"});
    try {
      Shell.execCommand(command, KINIT_LIMIT_MS);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          Printable.line(String.valueOf(e.getMessage()).strip(), MAX_KINIT_CHARACTERS));
    }
  }

  /**
   * Fetches new tickets for the known services while the KDC responds. A failover can then open its
   * connections even if the KDC is down at that moment.
   */
  private void fetchServiceTickets(Ticket renewed) {
    for (Service service : List.copyOf(services)) {
      try {
        Started _ = firstStep(renewed, service);
      } catch (CompletionException e) {
        // The next connection to this service tries again, and reports the failure.
        services.remove(service);
        LOG.debug("No Kerberos ticket for {}", service, e);
      }
    }
  }

  private String ticketState() {
    return ticket
        .map(it ->
            "The ticket %s at %s."
                .formatted(
                    hasExpired(it) ? "expired" : "expires", Instant.ofEpochMilli(it.expiresMs())))
        .orElse("The node has no ticket.");
  }

  private boolean hasExpired(Ticket it) {
    return it.expiresMs() <= world.clock().wallTimeMillis();
  }

  @Override
  public String mechanism() {
    return SaslServers.GSSAPI;
  }

  @Override
  public String name() {
    return ticket.map(Ticket::principal).or(account::principal).orElse("the ticket cache's owner");
  }

  @Override
  public Started startAuthentication(String host, long timeoutNanos) throws SaslException {
    return start(new Service(account.serviceName(), host), timeoutNanos);
  }

  /** Returns these credentials for servers whose principals begin with another service name. */
  public SaslIdentity forService(String serviceName) {
    return new SaslIdentity() {
      @Override
      public String mechanism() {
        return SaslServers.GSSAPI;
      }

      @Override
      public String name() {
        return KerberosIdentity.this.name();
      }

      @Override
      public Started startAuthentication(String host, long timeoutNanos) throws SaslException {
        return start(new Service(serviceName, host), timeoutNanos);
      }
    };
  }

  /** Runs the first step on a thread of its own, because nothing interrupts a wait for the KDC. */
  private Started start(Service service, long timeoutNanos) throws SaslException {
    Ticket current =
        ticket
            .filter(it -> !hasExpired(it))
            .orElseThrow(() ->
                new SaslException(
                    "it has no valid Kerberos ticket, because "
                        + lastFailure.orElse("the KDC has not responded yet")));
    CompletableFuture<Started> step = new CompletableFuture<>();
    world
        .threads()
        .startVirtual(
            "barnabas-kerberos-step",
            () -> {
              try {
                step.complete(firstStep(current, service));
              } catch (CompletionException e) {
                step.completeExceptionally(e.getCause());
              }
            });
    Optional<Started> _ = new Signal(world).await(step, timeoutNanos);
    if (step.state() == CompletableFuture.State.SUCCESS) {
      return step.resultNow();
    }
    throw new SaslException(
        "it got no Kerberos ticket for %s/%s: %s"
            .formatted(
                service.name(),
                service.host(),
                step.isCompletedExceptionally()
                    ? KerberosFailure.explain(step.exceptionNow())
                    : "no KDC responds in time"));
  }

  /** Asks the KDC for a ticket for the service, unless the subject has one. */
  private Started firstStep(Ticket granting, Service service) {
    Started started =
        Subject.callAs(
            granting.subject(),
            () ->
                new Started(
                    Sasl.createSaslClient(
                        new String[] {SaslServers.GSSAPI},
                        null,
                        service.name(),
                        // As in Kafka, a reverse lookup turns an IP address into a host name.
                        world.network().addresses(service.host()).getFirst().getHostName(),
                        Map.of(),
                        new KerberosClientCallbackHandler())));
    if (services.size() < MAX_SERVICES) {
      services.add(service);
    }
    return started;
  }

  /** Stops the renewal. Does not wait for a login in progress. */
  @Override
  public void close() {
    signal.close();
  }
}
