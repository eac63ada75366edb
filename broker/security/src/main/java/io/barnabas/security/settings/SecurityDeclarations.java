package io.barnabas.security.settings;

import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.Retries;

/** Declares the background task of authentication. */
public final class SecurityDeclarations {
  public static final BackgroundTask TOKEN_EXPIRY =
      BackgroundTask.named(
              "TOKEN_EXPIRY", Retries.AT_INTERVALS, "removes expired delegation tokens")
          .whileFailing(
              "Expired tokens stay in the metadata. They do not authenticate.",
              BackgroundTask.QUORUM_REMEDY);

  private SecurityDeclarations() {}
}
