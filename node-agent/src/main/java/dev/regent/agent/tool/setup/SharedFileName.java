package dev.regent.agent.tool.setup;

import dev.regent.config.load.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * The two names of the file that all nodes share. A new cluster has {@code cluster.conf} with the
 * section {@code regent.cluster}. A cluster that release 0.2.0 or older created has {@code
 * cell.conf} with {@code regent.cell}, and keeps it.
 *
 * <p>A joining machine gets the name that the cluster uses, so that operators can copy the file
 * between nodes. The text is always sent with the section {@code regent.cell}, because the other
 * machine may run an older release. A comment in its first line tells a newer release to restore
 * the new name.
 */
enum SharedFileName {
  CLUSTER("cluster.conf"),
  FORMER("cell.conf");

  private static final String MARK = "# On newer nodes, this is cluster.conf.\n";
  private static final Pattern SECTION = Pattern.compile("(?m)^(\\h*regent\\.)(cluster|cell)\\b");

  private final String fileName;

  SharedFileName(String fileName) {
    this.fileName = fileName;
  }

  /**
   * Returns the name of the shared file beside a node's own file. If both shared files exist, it
   * returns the one that the node's file includes.
   */
  static SharedFileName beside(Path node) throws IOException {
    if (!Files.exists(FORMER.in(node))) {
      return CLUSTER;
    }
    Pattern include = Pattern.compile("(?m)^\\h*include\\b.*[\"/]cluster(\\.conf)?\"");
    return Files.exists(CLUSTER.in(node)) && include.matcher(TextFile.read(node)).find()
        ? CLUSTER
        : FORMER;
  }

  /** Returns the name that the sender of this text uses. */
  static SharedFileName ofOffered(String offered) {
    return offered.startsWith(MARK) ? CLUSTER : FORMER;
  }

  String fileName() {
    return fileName;
  }

  /** Returns this file's path in the directory of a node's own file. */
  Path in(Path node) {
    return node.resolveSibling(fileName);
  }

  /** Returns the file's text in the form that is sent to another machine. */
  String toOffered(String text) {
    return (this == CLUSTER ? MARK : "") + SECTION.matcher(text).replaceAll("$1cell");
  }

  /** Returns received text in the form that is written to this file. */
  String fromOffered(String offered) {
    String text = offered.startsWith(MARK) ? offered.substring(MARK.length()) : offered;
    return this == CLUSTER ? SECTION.matcher(text).replaceAll("$1cluster") : text;
  }
}
