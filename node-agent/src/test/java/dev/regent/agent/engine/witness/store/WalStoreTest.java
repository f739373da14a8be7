package dev.regent.agent.engine.witness.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.witness.core.Extent;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.witness.StoreId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** N3, N6, N7, N9 and N10 on the store's files. */
class WalStoreTest {
  private static final Token TOKEN = new Token(revision(5));
  private static final int FRAME = Frame.MOST_WAL_BYTES;
  @TempDir Path parent;
  private long limit = 1L << 30;
  private WalStore store;
  private WalStore.Writer writer;
  private WalPosition end = at(1, 0);

  @BeforeEach
  void begin() throws IOException {
    store = open("f");
    writer = store.open(TOKEN);
    store.begin(writer, new Contents(new Extent(new StoreId(7), TOKEN, Lsn.ZERO, end), "history"));
    write(3);
  }

  @AfterEach
  void close() throws IOException {
    store.close();
  }

  @Test
  void aTornWriteIsCutOffAndTheStoreContinues() throws IOException {
    Files.write(first(), new byte[1000], StandardOpenOption.APPEND);
    restart();
    writer = store.open(TOKEN);
    store.begin(writer, store.contents().orElseThrow());
    write(1);
    restart();

    assertThat(store.seal(revision(6)).extent().end()).isEqualTo(at(1, 4L * FRAME));
    assertThat(starts(Lsn.ZERO)).hasSize(4);
  }

  @ParameterizedTest
  @ValueSource(strings = {"truncated", "altered", "deleted", "rolled back", "undescribed"})
  void aHarmedStoreDoesNotAnswerBeforeOrAfterARestart(String harm) throws IOException {
    byte[] before = Files.readAllBytes(first());
    write(1);
    byte[] now = Files.readAllBytes(first());
    switch (harm) {
      case "truncated" -> Files.write(first(), Arrays.copyOf(now, now.length - 1));
      case "altered" -> Files.write(first(), ByteBuffer.wrap(now).put(500, (byte) 1).array());
      case "deleted" -> Files.delete(first());
      case "rolled back" -> Files.write(first(), before);
      default -> Files.writeString(first().resolveSibling("store"), "");
    }

    assertThatThrownBy(
            () -> {
              store.checkSizes();
              store.verify(0);
              store.flush(writer, Lsn.ZERO);
            })
        .hasMessageContaining("unusable");
    restart();
    assertThatThrownBy(() -> store.seal(revision(6))).hasMessageContaining("unusable");
  }

  @Test
  void aSealEndsTheWriterAndOutlastsARestartButNotTheFormation() throws IOException {
    store.seal(revision(6));
    assertThatThrownBy(() -> write(0)).hasMessageContaining("sealed");
    restart();
    assertThatThrownBy(() -> store.open(TOKEN)).hasMessageContaining("sealed");

    try (WalStore other = open("g")) {
      assertThat(other.contents()).isEmpty();
      assertThat(other.open(TOKEN).token()).isEqualTo(TOKEN);
    }
  }

  @Test
  void onlyTheNewestConnectionWrites() throws IOException {
    store.open(TOKEN);

    assertThatThrownBy(() -> write(1)).hasMessageContaining("a newer connection");
  }

  @Test
  void onlyALaterTimelineMayBeginBeforeTheEnd() throws IOException {
    for (WalPosition wrong : List.of(at(1, 8), at(1, 4L * FRAME), at(2, 4L * FRAME))) {
      end = wrong;
      assertThatThrownBy(() -> write(1)).hasMessageContaining("does not continue");
    }
    end = at(2, 8);
    write(1);
    restart();

    assertThat(store.seal(revision(6)).extent().end()).isEqualTo(at(2, 8 + FRAME));
    assertThat(starts(new Lsn(8))).containsExactly(at(2, 8));
  }

  @Test
  void aFullStoreMakesRoomOnlyByWhatTheStandbysHave() throws IOException {
    limit = 20L << 20;
    write(0);
    assertThatThrownBy(() -> write(160)).hasMessageContaining("full");
    assertThat(store.flush(writer, new Lsn(15L << 20)).roomBytes()).isLessThan(FRAME);
    assertThat(starts(Lsn.ZERO)).startsWith(at(1, 0));

    assertThat(store.flush(writer, new Lsn(16L << 20)).roomBytes()).isGreaterThan(16L << 20);
    restart();
    assertThat(store.seal(revision(6)).extent().start()).isEqualTo(new Lsn(16L << 20));
  }

  @Test
  void theStoreLeavesRoomForTheJournal() throws IOException {
    limit = Long.MAX_VALUE;

    assertThat(store.flush(writer, Lsn.ZERO).roomBytes())
        .isLessThan(Files.getFileStore(parent).getUsableSpace());
  }

  @Test
  void smallFramesDoNotGrowTheFileAndSurviveRestartsAndNewFiles() throws IOException {
    write(1, 500);
    long size = Files.size(first());
    write(100, 500);
    assertThat(Files.size(first())).isEqualTo(size);
    store.checkSizes();
    restart();
    writer = store.open(TOKEN);
    store.begin(writer, store.contents().orElseThrow());
    write(1000, 500);
    end = at(2, end.lsn().value());
    write(1, 500);
    store.checkSizes();
    restart();

    assertThat(store.seal(revision(6)).extent().end()).isEqualTo(end);
    assertThat(starts(Lsn.ZERO)).hasSize(3 + 1 + 100 + 1000 + 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 1000})
  void anOlderFileOfTheSameSizeIsNoticedWhateverFollows(int laterFrames) throws IOException {
    write(1, 500);
    byte[] before = Files.readAllBytes(first());
    write(1, 500);
    Files.write(first(), before);

    assertThatThrownBy(
            () -> {
              write(laterFrames, 500);
              store.checkSizes();
            })
        .hasMessageContaining("has lost its newest WAL");
  }

  @Test
  void aWriteDoesNotHideATruncation() throws IOException {
    Files.write(first(), new byte[0]);

    assertThatThrownBy(() -> write(1)).hasMessageContaining("has changed its size");
  }

  private void write(int frames) throws IOException {
    write(frames, FRAME);
  }

  private void write(int frames, int bytes) throws IOException {
    for (int count = 0; count < frames; count++) {
      Frame frame = new Frame(end, new byte[bytes + Frame.CIPHER_OVERHEAD]);
      store.append(writer, frame);
      end = frame.end();
    }
    store.flush(writer, Lsn.ZERO);
  }

  private List<WalPosition> starts(Lsn from) throws IOException {
    List<WalPosition> found = new ArrayList<>();
    store.read(from, frame -> found.add(frame.start()));
    return found;
  }

  private void restart() throws IOException {
    store.close();
    store = open("f");
  }

  private WalStore open(String formation) throws IOException {
    return new WalStore(parent.resolve("wal"), new FormationId(formation), () -> limit);
  }

  private Path first() {
    return new FrameFile(parent.resolve("wal"), at(1, 0), 0).path();
  }

  private static WalPosition at(int timeline, long lsn) {
    return new WalPosition(new TimelineId(timeline), new Lsn(lsn));
  }

  private static Revision revision(long index) {
    return new Revision(new Term(1), index);
  }
}
