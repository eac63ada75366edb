package io.barnabas.reports;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.ParameterizedType;

/**
 * The request of one of Barnabas's own operations, which travels as JSON. Each kind is a record
 * that implements only this interface, or only {@link Query} if it changes nothing.
 *
 * @param <R> the record of the response
 */
public interface OperationRequest<R> {
  /** The maximum size of an operation request's JSON. */
  int MAX_BYTES = 256 << 10;

  /**
   * The higher size limit for the JSON of an operation that only nodes send. One such operation
   * carries a schema.
   */
  int MAX_BYTES_OF_NODES = 5 << 20;

  /**
   * Gives a request an explicit wire name and version. Without this annotation, it has its record's
   * simple name and version 0. A request needs a new version if older nodes would misread it; they
   * then refuse it.
   */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.TYPE)
  @interface Named {
    String value();

    int version() default 0;
  }

  /**
   * Returns the name that identifies a request type on the wire, followed by a slash and the
   * version unless that is 0.
   */
  static String wireName(Class<?> type) {
    Named named = type.getAnnotation(Named.class);
    if (named == null) {
      return type.getSimpleName();
    }
    return named.version() == 0 ? named.value() : named.value() + "/" + named.version();
  }

  @SuppressWarnings("unchecked") // The record's interface has R as its argument.
  default Class<R> responseType() {
    var declared = (ParameterizedType) getClass().getGenericInterfaces()[0];
    return (Class<R>) declared.getActualTypeArguments()[0];
  }
}
