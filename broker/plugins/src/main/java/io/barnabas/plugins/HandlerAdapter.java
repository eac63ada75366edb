package io.barnabas.plugins;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;

/**
 * Runs a SASL callback handler. An AuthenticationException is its verdict on the credentials, and
 * any other exception is its failure. Thread-safe.
 *
 * @param subject supplies the subject of this node's own login, from which a client's handler reads
 *     the credentials; empty for a server's handler
 */
record HandlerAdapter(
    AuthenticateCallbackHandler plugin, PluginCalls calls, Optional<Supplier<Subject>> subject)
    implements AuthenticateCallbackHandler {
  @Override
  public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
    Optional<Exception> refusal =
        calls.call(() ->
            subject.isPresent()
                ? Subject.callAs(subject.get().get(), () -> ask(callbacks))
                : ask(callbacks));
    if (refusal.isPresent() && refusal.get() instanceof UnsupportedCallbackException unsupported) {
      throw unsupported;
    } else if (refusal.isPresent()) {
      throw (AuthenticationException) refusal.get();
    }
  }

  private Optional<Exception> ask(Callback[] callbacks) throws Exception {
    // The plug-in may clear the password, so it is copied first.
    Optional<QuotedSecret> secret = QuotedSecret.findIn(callbacks);
    try {
      plugin.handle(callbacks);
      return Optional.empty();
    } catch (UnsupportedCallbackException e) {
      return Optional.of(e);
    } catch (Exception e) {
      Exception safe = secret.isPresent() ? secret.get().hideIn(e) : e;
      if (safe instanceof AuthenticationException) {
        return Optional.of(safe);
      }
      throw safe;
    }
  }

  @Override
  public void configure(
      Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
    // The plug-in is configured before it is wrapped.
  }

  @Override
  public void close() {
    // The node closes the plug-in when it stops.
  }
}
