package io.barnabas.schemas.validation;

import io.barnabas.schemas.state.SchemaIndex;
import java.util.UUID;

/** How a record names its schema. */
sealed interface SchemaName {
  boolean isOf(String subject, SchemaIndex index);

  record Id(int id) implements SchemaName {
    @Override
    public boolean isOf(String subject, SchemaIndex index) {
      return index.byId(id).filter(each -> each.isOf(subject)).isPresent();
    }

    @Override
    public String toString() {
      return "ID " + id;
    }
  }

  record Guid(UUID guid) implements SchemaName {
    @Override
    public boolean isOf(String subject, SchemaIndex index) {
      return index.byGuid(guid).anyMatch(each -> each.isOf(subject));
    }

    @Override
    public String toString() {
      return "GUID " + guid;
    }
  }
}
