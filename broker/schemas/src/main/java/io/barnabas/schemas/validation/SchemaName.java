package io.barnabas.schemas.validation;

import io.barnabas.schemas.state.SchemaIndex;
import io.barnabas.schemas.state.SchemaIndex.Identified;
import java.util.UUID;
import java.util.stream.Stream;

/** How a record names its schema. */
sealed interface SchemaName {
  Stream<Identified> in(SchemaIndex index);

  record Id(int id) implements SchemaName {
    @Override
    public Stream<Identified> in(SchemaIndex index) {
      return index.byId(id).stream();
    }

    @Override
    public String toString() {
      return "ID " + id;
    }
  }

  record Guid(UUID guid) implements SchemaName {
    @Override
    public Stream<Identified> in(SchemaIndex index) {
      return index.byGuid(guid);
    }

    @Override
    public String toString() {
      return "GUID " + guid;
    }
  }
}
