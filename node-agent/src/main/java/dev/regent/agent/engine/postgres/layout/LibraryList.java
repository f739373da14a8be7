package dev.regent.agent.engine.postgres.layout;

import dev.regent.agent.engine.sql.Quote;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Edits a list of libraries, as {@code shared_preload_libraries} has one. */
public final class LibraryList {
  private static final Pattern COMMIT_LIBRARY =
      Pattern.compile(
          "(^|,)\\s*(\"([^\"]|\"\")*regent_commit\\.so\"|[^\",]*regent_commit\\.so)\\s*(?=,|$)");

  private LibraryList() {}

  /** Returns the operator's own libraries. */
  public static String withoutCommitLibrary(String libraries) {
    return COMMIT_LIBRARY.matcher(libraries).replaceAll("").replaceFirst("^,", "").strip();
  }

  /** Adds the commit library last, because some extensions must be loaded first. */
  public static String withCommitLibrary(String libraries, Path file) {
    String others = withoutCommitLibrary(libraries);
    return (others.isBlank() ? "" : others + ",") + Quote.name(file.toString());
  }
}
