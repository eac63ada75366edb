package io.barnabas.schemas.rest;

import io.barnabas.api.audit.Change;
import io.barnabas.schemas.state.SchemaRecord;
import io.barnabas.schemas.state.Subject;
import java.util.List;

/** Lists and deletes contexts. The first version of one of its subjects creates a context. */
final class Contexts {
  private Contexts() {}

  /**
   * Handles GET /contexts. A context that has subjects is omitted if the client may describe none
   * of them.
   */
  static Outcome list(RestCall call) {
    String prefix = call.target().parameter("contextPrefix").orElse("");
    return call.list(
        call.registry()
            .contextNames()
            .filter(name -> name.startsWith(prefix))
            .filter(name -> isShown(call, new Subject(name, ""))),
        each -> each);
  }

  private static boolean isShown(RestCall call, Subject context) {
    return context.isInDefaultContext()
        || isEmpty(call, context)
        || call.index()
            .withPrefix(context, true)
            .anyMatch(each -> call.acls().mayDescribe(each.subject()));
  }

  private static boolean isEmpty(RestCall call, Subject context) {
    return call.index().withPrefix(context, true).findAny().isEmpty();
  }

  static Outcome delete(RestCall call) {
    call.acls().requireClusterConfigs();
    Subject context = new Subject(call.target().context(), "");
    if (context.isInDefaultContext()) {
      throw ErrorCode.NOT_PERMITTED.because("The default context cannot be deleted.");
    }
    if (!isEmpty(call, context)) {
      throw ErrorCode.CONTEXT_NOT_EMPTY.because(
          "The context %s has subjects. Delete them permanently first.", context.context());
    }
    if (call.registry().contexts().get(context.context()).isEmpty()) {
      throw ErrorCode.NO_SUCH_SUBJECT.because("Context '%s' not found.", context.context());
    }
    var _ = Modes.requireChangeable(call, context.qualified());
    return Outcome.of(context.context())
        .withRecords(
            List.of(SchemaRecord.context(context.context(), false)),
            Change.Deed.DELETE,
            Configs.describeScope(context.qualified()),
            "");
  }
}
