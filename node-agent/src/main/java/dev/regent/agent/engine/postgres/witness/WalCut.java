package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.recovery.CrashedControlFile;
import dev.regent.agent.engine.postgres.recovery.Starter;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.standby.DivergedWalBackup;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a crashed primary back to the fork of its successor's timeline, when that successor is gone
 * and cannot serve as the source of a rewind (N12). The node can then replay the witness's WAL.
 *
 * <p>After each step the directory is one that a crash could have left, so an interrupted cut can
 * be repeated.
 */
record WalCut(Starter starter) {
  private static final Logger LOG = LoggerFactory.getLogger(WalCut.class);

  /** Returns when the server has recovered up to the fork, or fails with the reason. */
  void run(WalPosition fork, WalPosition end) throws JobFailed, IOException {
    ServerContext server = starter.server();
    // The first proof spares a running server a restart at every attempt that must fail.
    prove(fork, end);
    FastShutdown.stopOrKill(server);
    try {
      byte[] crashed = prove(fork, end);
      WalFiles wal = new WalFiles(server.layout().wal(), ControlFile.read(server).segmentBytes());
      new DivergedWalBackup(server).keepWal(wal, fork, end);
      new CrashedControlFile(server.layout()).restore(crashed);
      erase(wal, fork);
      LOG.warn("Gave up the unconfirmed WAL from {} to {}, to take the witness's", fork, end);
    } finally {
      starter.startAlone();
    }
  }

  private byte[] prove(WalPosition fork, WalPosition end) throws JobFailed, IOException {
    ServerContext server = starter.server();
    byte[] crashed =
        new CrashedControlFile(server.layout())
            .read()
            .orElseThrow(() -> new IOException("it has made a checkpoint since"));
    new UnwrittenWal(server, ControlFile.read(server)).require(fork, end);
    return crashed;
  }

  private void erase(WalFiles wal, WalPosition fork) throws IOException {
    PostgresFiles files = starter.server().files();
    List<Path> segments = wal.segmentsFrom(files, fork.timeline(), fork.lsn());
    for (Path later : segments.subList(1, segments.size()).reversed()) {
      files.delete(later);
    }
    Path draft = wal.directory().resolve(FetchedSegments.DRAFT + "cut");
    files.copy(segments.getFirst(), draft);
    try (FileChannel channel = files.open(draft, StandardOpenOption.WRITE)) {
      channel.truncate(fork.lsn().value() % wal.segmentBytes());
      channel.write(ByteBuffer.allocate(1), wal.segmentBytes() - 1);
      channel.force(true);
    }
    files.rename(draft, segments.getFirst());
  }
}
