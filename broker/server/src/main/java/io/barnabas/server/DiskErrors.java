package io.barnabas.server;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Describes disk errors for operators. Several exceptions carry only a path as their message. */
final class DiskErrors {
  private DiskErrors() {}

  /** Describes a disk error as a clause for an operator's message, without a final full stop. */
  static String reason(IOException failure) {
    String message = failure.getMessage();
    if (message == null || message.isBlank()) {
      return failure.toString();
    }
    return switch (failure) {
      case NoSuchFileException e -> e.getFile() + " is not there and cannot be made";
      case AccessDeniedException e -> "access to " + e.getFile() + " is denied";
      case FileAlreadyExistsException e -> e.getFile() + " is not a directory";
      case NotDirectoryException e -> e.getFile() + " is not a directory";
      case FileSystemException e when e.getReason() == null ->
          "%s (%s)".formatted(message, e.getClass().getSimpleName());
      default -> message.endsWith(".") ? message.substring(0, message.length() - 1) : message;
    };
  }
}
