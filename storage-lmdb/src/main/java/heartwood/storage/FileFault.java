package heartwood.storage;

import java.io.EOFException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.MalformedInputException;
import java.nio.charset.UnmappableCharacterException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Explains an {@code IOException}: the file, what is wrong with it, and how to fix it. Java's own
 * message is often only the file's name, and the error is named only by the exception's class.
 * Stateless.
 */
public final class FileFault {
  private FileFault() {}

  /**
   * Describes a failure in one line. The text names the exception's class only if the cause is
   * unknown.
   */
  public static String describe(Throwable failure) {
    return HostLimit.explain(causeOf(failure));
  }

  private static String causeOf(Throwable failure) {
    if (failure instanceof UncheckedIOException unchecked && unchecked.getCause() != null) {
      return describe(unchecked.getCause());
    }
    if (failure instanceof FileSystemException fault) {
      return describe(fault);
    }
    if (failure instanceof UnknownHostException) {
      return "unknown host " + failure.getMessage();
    }
    if (failure instanceof SocketTimeoutException) {
      return "no answer in time";
    }
    if (failure instanceof BindException fault) {
      return describe(fault);
    }
    if (failure instanceof ConnectException) {
      return "Connection refused".equals(failure.getMessage())
          ? "connection refused: nothing is listening there"
          : String.valueOf(failure.getMessage());
    }
    if (failure instanceof MalformedInputException
        || failure instanceof UnmappableCharacterException) {
      return "is not UTF-8 text";
    }
    if (failure instanceof ClosedChannelException || failure instanceof EOFException) {
      return failure.getMessage() == null
          ? "the connection or file was closed"
          : failure.getMessage();
    }
    String message = failure.getMessage();
    return message == null || message.isBlank() ? words(failure) : message;
  }

  private static String describe(BindException fault) {
    String message = String.valueOf(fault.getMessage());
    if (message.startsWith("Address already in use")) {
      return "another process is listening there: stop it, or choose another port";
    }
    if (message.startsWith("Cannot assign requested address")) {
      return "this machine has no such address";
    }
    return message;
  }

  private static String describe(FileSystemException fault) {
    String file = fault.getFile() == null ? "a file" : fault.getFile();
    if (fault instanceof NoSuchFileException) {
      return file + ": no such file or directory";
    }
    if (fault instanceof AccessDeniedException) {
      return file + ": permission denied for user " + System.getProperty("user.name");
    }
    if (fault instanceof NotDirectoryException
        || fault instanceof FileAlreadyExistsException
        || "Not a directory".equals(fault.getReason())) {
      Path inTheWay = fileOnTheWay(Path.of(file));
      if (inTheWay != null) {
        return inTheWay + ": is a file, not a directory";
      }
    }
    if (fault instanceof FileAlreadyExistsException) {
      return file + ": exists already";
    }
    if (fault instanceof DirectoryNotEmptyException) {
      return file + ": the directory is not empty";
    }
    if (fault instanceof FileSystemLoopException) {
      return file + ": its symbolic links form a loop";
    }
    String other = fault.getOtherFile() == null ? "" : " -> " + fault.getOtherFile();
    return file + other + ": " + (fault.getReason() == null ? words(fault) : fault.getReason());
  }

  /** The regular file found where the path needs a directory, or null. */
  private static @Nullable Path fileOnTheWay(Path path) {
    for (Path each = path; each != null; each = each.getParent()) {
      if (Files.isRegularFile(each)) {
        return each;
      }
    }
    return null;
  }

  /**
   * Turns {@code SomeStrangeException} into "some strange exception". Used when there is no
   * message.
   */
  private static String words(Throwable failure) {
    String name = failure.getClass().getSimpleName();
    return name.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
  }
}
