package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.files.Volumes;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Base64;

/**
 * Transfers the bundle, the ZIP file with the upgraded catalogs, to a standby from the source,
 * which is the node that ran pg_upgrade. The standby reads the file through SQL from the source's
 * old-version server, which runs in recovery meanwhile, closed to clients. The transfer thus uses
 * PostgreSQL's own port, with the login and the TLS that the data nodes use among themselves.
 */
record BundleTransfer(Workspace space) {
  static final int CHUNK_BYTES = 1 << 20;
  private static final String LINK = "upgrade.zip";
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /**
   * Reads one chunk of the bundle. {@link #offer} has put a link to the bundle into the source's
   * directory for runtime files. The query finds that directory through {@code hba_file}, because
   * the source's pg_hba.conf is there too.
   */
  private static final String READ =
      "SELECT encode(pg_read_binary_file(regexp_replace(current_setting('hba_file'), '[^/]*$', ?),"
          + " ?::bigint, ?::bigint), 'base64')";

  void offer() throws IOException {
    space.server().files().link(link(), space.bundle());
  }

  void withdraw() throws IOException {
    space.server().files().deleteUnsynced(link());
  }

  private Path link() {
    return space.server().layout().run().resolve(LINK);
  }

  void fetch(NodeId source) throws JobFailed, IOException {
    ServerContext server = space.server();
    Endpoint endpoint =
        server.peers().now().stream()
            .filter(peer -> peer.node().equals(source))
            .map(PostgresSettings.Peer::endpoint)
            .findFirst()
            .orElseThrow(
                () -> MajorUpgrade.failed("the address of %s is not known".formatted(source)));
    server.files().deleteUnsynced(space.bundle());
    server.files().createIfMissing(space.bundle());
    try (SqlSession session = server.sessions().on(endpoint);
        FileChannel file = server.files().open(space.bundle(), StandardOpenOption.WRITE)) {
      Chunks chunks =
          position ->
              Base64.getMimeDecoder()
                  .decode(session.valueWithin(LIMIT, READ, LINK, position, CHUNK_BYTES));
      if (!receive(chunks, file, Volumes.room(space.bundle(), NewDirectory.RESERVE_BYTES))) {
        throw Volumes.full(space.bundle(), NewDirectory.RESERVE_BYTES);
      }
    }
  }

  /** Reads the source's bundle. Only the last chunk is shorter than {@link #CHUNK_BYTES}. */
  interface Chunks {
    byte[] at(long position) throws JobFailed;
  }

  /** Writes at most {@code limit} bytes, and returns whether they were the whole bundle. */
  static boolean receive(Chunks chunks, FileChannel file, long limit)
      throws JobFailed, IOException {
    ByteBuffer chunk;
    do {
      chunk = ByteBuffer.wrap(chunks.at(file.position()));
      if (chunk.limit() > limit - file.position()) {
        return false;
      }
      while (chunk.hasRemaining()) {
        file.write(chunk);
      }
    } while (chunk.limit() == CHUNK_BYTES);
    return true;
  }
}
