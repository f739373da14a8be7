package dev.regent.agent.linux.process;

import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Objects;

/** Describes a failure in words, where Java gives only a file name, a host name or nothing. */
public final class Failure {
  private Failure() {}

  /** Returns the reason as a phrase for an error message. */
  public static String describe(Exception failure) {
    if (failure instanceof FileSystemException file && file.getReason() == null) {
      return file.getFile() + ": " + reason(file);
    }
    if (failure instanceof UnknownHostException) {
      return "cannot resolve the host name " + failure.getMessage();
    }
    // An exception that only wraps another has that one's class name in its message.
    if (failure.getCause() instanceof Exception cause
        && cause.toString().equals(failure.getMessage())) {
      return describe(cause);
    }
    return Objects.requireNonNullElse(
        failure.getMessage(), "the operation was interrupted or failed");
  }

  private static String reason(FileSystemException failure) {
    if (failure instanceof NoSuchFileException) {
      return "no such file or directory";
    }
    if (failure instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (failure instanceof FileAlreadyExistsException) {
      return "the file already exists";
    }
    return failure instanceof NotDirectoryException ? "not a directory" : "the file cannot be used";
  }
}
