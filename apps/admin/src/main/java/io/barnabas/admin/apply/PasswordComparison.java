package io.barnabas.admin.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.VisibleText;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.declared.Declaration.User;
import io.barnabas.admin.security.Users;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.users.PasswordsQuery;
import io.barnabas.reports.users.PasswordsQuery.Credential;
import io.barnabas.security.credentials.PasswordDigests;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Finds the users whose stored password is not the one that the file names. A password that cannot
 * be compared gets a warning, because a preview must work without secrets and write access.
 */
final class PasswordComparison {
  private final Draft draft;
  private final Map<String, String> passwords = new LinkedHashMap<>();
  private final Set<String> differing = new HashSet<>();
  private final Map<String, List<String>> skippedByReason = new LinkedHashMap<>();

  private PasswordComparison(Draft draft) {
    this.draft = draft;
  }

  /** Compares users that have a password in both the file and the cluster. */
  static Set<String> findDiffering(Draft draft, List<User> users) {
    PasswordComparison comparison = new PasswordComparison(draft);
    users.forEach(comparison::read);
    List<String> names = List.copyOf(comparison.passwords.keySet());
    draft.batches().forEach("Comparing passwords", names, comparison::compare);
    comparison.skippedByReason.forEach((reason, skipped) ->
        draft.warn(
            "The password is not compared for %s. %s"
                .formatted(Amounts.abbreviatedList(skipped), reason)));
    return comparison.differing;
  }

  private void read(User user) {
    String name = user.userName().orElseThrow();
    if (!draft.mayOnCluster(AclOperation.ALTER)) {
      skip(name, "For that, you need the operation alter on the cluster.");
      return;
    }
    try {
      String password = user.password().orElseThrow().get();
      if (password.isEmpty()) {
        skip(name, "The password that the file names is empty.");
      } else {
        passwords.put(name, password);
      }
    } catch (AdminException e) {
      skip(name, ErrorMessages.of(e));
    }
  }

  private void skip(String name, String reason) {
    skippedByReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(VisibleText.show(name));
  }

  private void compare(List<String> names) {
    for (ScramMechanism each : Users.MECHANISMS) {
      String mechanism = each.mechanismName();
      Responses<PasswordsQuery.Report> salts = ask(mechanism, names, Map.of());
      if (salts.first().isEmpty()
          && salts.missing().stream().anyMatch(it -> it.reason() == MissingNode.Reason.TOO_OLD)) {
        names.forEach(name -> skip(name, "The brokers run an older release, or Apache Kafka."));
        return;
      }
      Map<String, Credential> stored = salts.firstOrThrow().credentials();
      Map<String, String> digests = new HashMap<>();
      passwords.forEach((name, password) -> {
        Credential credential = stored.get(name);
        if (credential != null) {
          digests.put(name, PasswordDigests.of(password, mechanism, credential));
        }
      });
      ask(mechanism, names, digests)
          .firstOrThrow()
          .credentials()
          .forEach((name, result) -> {
            if (!result.isMatch()) {
              differing.add(name);
            }
          });
    }
  }

  private Responses<PasswordsQuery.Report> ask(
      String mechanism, List<String> names, Map<String, String> digests) {
    return draft.reports().askAny(new PasswordsQuery(mechanism, names, digests));
  }
}
