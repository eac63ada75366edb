package io.barnabas.admin.changes;

import io.barnabas.admin.changes.Effect.Part;
import io.barnabas.admin.config.QuotaEffect;
import io.barnabas.admin.security.AclEffect;
import io.barnabas.admin.security.UserEffect;
import io.barnabas.admin.units.Amounts;
import java.util.ArrayList;
import java.util.List;

/** Turns the previews of changes to ACLs, users and quotas into effects that can be compared. */
public final class AccessEffects {
  private AccessEffects() {}

  public static Effect of(AclEffect preview) {
    List<Part> parts = new ArrayList<>();
    if (preview.locksOutCaller()) {
      parts.add(Part.of("You could no longer manage ACLs."));
    }
    if (preview.isEnforced()) {
      parts.add(Part.of("The ACLs are enforced."));
    }
    parts.add(clients("would be denied", preview.deniedClients().size()));
    for (AclEffect.Loss loss : preview.losses()) {
      String host = loss.host().equals("*") ? "" : " at " + loss.host();
      for (String operation : loss.operations()) {
        parts.add(
            Part.of(
                "%s%s would lose %s on %s."
                    .formatted(loss.principal(), host, operation, loss.resource())));
      }
    }
    if (preview.isTruncated()) {
      parts.add(Part.of("More would be denied than can be listed."));
    }
    preview.created().forEach(it -> parts.add(Part.of("+" + it, "A further ACL is created.")));
    preview.deleted().forEach(it -> parts.add(Part.of("-" + it, "A further ACL is deleted.")));
    return new Effect(parts);
  }

  public static Effect of(UserEffect preview) {
    List<Part> parts = new ArrayList<>();
    parts.add(
        Part.of(
            "The user %s %s."
                .formatted(preview.user(), preview.exists() ? "exists" : "does not exist")));
    preview.deletionRisk().map(Part::of).ifPresent(parts::add);
    preview.passwordRisk().map(Part::of).ifPresent(parts::add);
    parts.add(clients("would be affected", preview.clientCount()));
    parts.add(
        Part.atMost(
            "ACLs",
            "The user is named in %s.".formatted(Amounts.count(preview.acls(), "ACL")),
            preview.acls()));
    return new Effect(parts);
  }

  public static Effect of(QuotaEffect preview) {
    return new Effect(List.of(clients("would get another limit", preview.total())));
  }

  /** Clients come and go all the time, so their number may double before the confirmation. */
  private static Part clients(String consequence, int count) {
    String sentence = "%s %s.".formatted(Amounts.count(count, "connected client"), consequence);
    return new Part(consequence, sentence, count, 2L * count);
  }
}
