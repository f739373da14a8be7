package dev.regent.agent.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.agent.linux.files.Account;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.Token;
import dev.regent.protocol.permit.Extension;
import dev.regent.protocol.permit.PermitKey;
import dev.regent.protocol.permit.PermitTerms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("G2: a voter knows every extension that its keeper has acknowledged")
class PermitMemoryTest {
  private final PermitMemory store = PermitMemory.onHeap();

  static PermitTerms terms(long number) {
    Revision revision = new Revision(new Term(number), number + 1);
    return new PermitTerms(
        new PermitKey(number, -number, number + 2),
        new Token(revision),
        Duration.ofSeconds(4),
        new Revision(new Term(1), 7),
        new Incarnation(-5));
  }

  @Test
  void onlyTheKeyOfTheOpenPermitExtends() {
    assertThat(store.extend(new PermitKey(0, 0, 0), at(5))).isFalse();
    store.open(terms(3), at(10));
    assertThat(store.extend(terms(4).key(), at(20))).isFalse();
    assertThat(store.read()).contains(new Extension(terms(3), at(10)));
    assertThat(store.extend(terms(3).key(), at(30))).isTrue();
    assertThat(store.close()).contains(new Extension(terms(3), at(30)));
    assertThat(store.extend(terms(3).key(), at(40))).isFalse();
    assertThat(store.read()).isEmpty();
  }

  @Test
  void anExtensionNeverMovesBackward() {
    store.open(terms(3), at(10));
    assertThat(store.extend(terms(3).key(), at(5))).isTrue();
    assertThat(store.read().orElseThrow().at()).isGreaterThan(at(10));
  }

  /** The keeper races for each permit, and the voter closes it as soon as it has been used. */
  @Test
  void closingReturnsTheLastAcknowledgedExtension() throws InterruptedException {
    int permits = 100;
    long[] acknowledged = new long[permits + 1];
    long[] closed = new long[permits + 1];
    AtomicLong clock = new AtomicLong(1);
    AtomicBoolean done = new AtomicBoolean();
    Thread keeper =
        Thread.ofPlatform()
            .start(() -> {
              while (!done.get()) {
                Optional<PermitKey> key = store.read().map(open -> open.terms().key());
                long now = clock.addAndGet(10);
                key.filter(one -> store.extend(one, at(now)))
                    .ifPresent(one -> acknowledged[(int) one.id()] = now);
              }
            });
    for (int number = 1; number <= permits; number++) {
      store.open(terms(number), at(clock.addAndGet(10)));
      Optional<Extension> opened = store.read();
      while (store.read().equals(opened)) {
        Thread.onSpinWait();
      }
      closed[number] = store.close().orElseThrow().at().nanos();
    }
    done.set(true);
    keeper.join();
    assertThat(IntStream.rangeClosed(1, permits))
        .allMatch(number -> 0 < acknowledged[number] && acknowledged[number] <= closed[number]);
  }

  @Test
  void twoMappingsShareAFileThatIsNeverOnADisk(@TempDir Path run) throws IOException {
    Path file = PermitFile.provide(run).orElseThrow();
    try {
      PermitFile.map(file).open(terms(3), at(10));
      assertThat(PermitFile.provide(run)).contains(file);
      assertThat(PermitFile.map(file).read()).contains(new Extension(terms(3), at(10)));
      assertThat(Files.getFileStore(file).type()).isEqualTo("tmpfs");
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .isEqualTo("rw-------");
    } finally {
      Files.delete(file);
    }
  }

  @Test
  void onlyAPermitFileIsDeletedThroughItsLink(@TempDir Path run) throws IOException {
    Path permit = Files.createTempFile(Path.of("/dev/shm"), "regent-", "");
    Path other = run.resolve("other");
    for (Path target : List.of(permit, other)) {
      Files.write(target, new byte[PermitMemory.BYTES]);
      Path link = Files.createSymbolicLink(run.resolve("permit"), target);
      PermitFile.deleteFromSharedMemory(run);
      Files.delete(link);
    }

    assertThat(permit).doesNotExist();
    assertThat(other).exists();
  }

  @Test
  void aLinkToAnotherFileIsNotFollowed(@TempDir Path run) throws IOException {
    Path other = Files.write(run.resolve("other"), new byte[PermitMemory.BYTES]);
    Files.createSymbolicLink(
        run.resolve("permit"), Files.createSymbolicLink(run.resolve("planted"), other));
    Path file = PermitFile.provide(run).orElseThrow();
    PermitFile.map(file).open(terms(3), at(10));
    Files.delete(file);
    assertThat(Files.readAllBytes(other)).containsOnly(0);
  }

  @Test
  void aLinkOutOfSharedMemoryIsNotFollowed(@TempDir Path run) throws IOException {
    Path other = Files.write(run.resolve("other"), new byte[PermitMemory.BYTES]);
    Files.createSymbolicLink(run.resolve("permit"), other);
    Path file = PermitFile.provide(run).orElseThrow();
    Files.delete(file);
    assertThat(other).exists();
  }

  @Test
  void anotherUsersFileIsNotUsedEvenIfThatUserOwnsTheDirectory(@TempDir Path run)
      throws IOException {
    assumeTrue(Account.isRoot(), "only root can give a file away");
    Path planted = PermitFile.provide(run).orElseThrow();
    Files.setAttribute(planted, "unix:uid", Account.UNPRIVILEGED.uid());
    Files.setAttribute(run, "unix:uid", Account.UNPRIVILEGED.uid());
    Path file = PermitFile.provide(run).orElseThrow();
    Object owner = Files.getAttribute(file, "unix:uid");
    Files.delete(file);
    Files.deleteIfExists(planted);
    assertThat(owner).isEqualTo(0);
  }

  private static MonotonicTime at(long nanos) {
    return new MonotonicTime(nanos);
  }
}
