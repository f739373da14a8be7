package dev.regent.controller.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.Incarnation;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.journal.HighWaterMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The voter's mark survives a restart, and a file with other content does not count as a mark. */
class MarkFileTest {
  private static final HighWaterMark MARK = mark(-7, 12, 345);

  @TempDir Path directory;

  @Test
  void theLastStoredMarkIsRead() {
    MarkFile file = new MarkFile(directory.resolve("orders"));
    assertThat(file.read()).isEmpty();
    file.keep(mark(8, Long.MAX_VALUE, 9));
    file.keep(MARK);
    assertThat(new MarkFile(directory.resolve("orders")).read()).contains(MARK);
  }

  @Test
  void anotherTextIsNoMarkAndIsReplaced() throws IOException {
    Files.writeString(directory.resolve("voter.mark"), "incarnation=1\n".repeat(100));
    MarkFile file = new MarkFile(directory);
    assertThat(file.read()).isEmpty();
    file.keep(MARK);
    assertThat(file.read()).contains(MARK);
  }

  private static HighWaterMark mark(long life, long term, long index) {
    return new HighWaterMark(
        new Incarnation(life),
        new Term(term),
        new Revision(new Term(term), index),
        new Revision(new Term(3), 1));
  }
}
