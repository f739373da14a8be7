package dev.regent.agent.linux.address.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.linux.address.clients.core.Connections;
import dev.regent.agent.linux.address.clients.core.KnownClients;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ListMessageTest {
  private static final InetAddress ADDRESS = InetAddress.ofLiteral("10.0.0.100");
  private static final byte[] ROW = {10, 0, 0, 9, -128, 0, 21, 56};
  private static final Connections ONE = Connections.of(4, ROW);

  /** Nodes of different releases exchange these bytes. */
  private static final byte[] MESSAGE = {
    1, 4, 10, 0, 0, 100, 0, 0, 0, 0, 0, 0, 0, 7, 10, 0, 0, 9, -128, 0, 21, 56
  };

  @Test
  void theFormatIsStable() {
    assertThat(new ListMessage(7, ONE).encode(ADDRESS)).isEqualTo(MESSAGE);

    Connections read = ListMessage.decode(ADDRESS, MESSAGE).orElseThrow().connections();
    assertThat(read.clientPort(0)).isEqualTo(32_768);
    assertThat(read.serverPort(0)).isEqualTo(5432);
  }

  @Test
  void otherMessagesAreIgnored() {
    byte[] newer = MESSAGE.clone();
    newer[0]++;

    assertThat(ListMessage.decode(ADDRESS, newer)).isEmpty();
    assertThat(ListMessage.decode(ADDRESS, new byte[0])).isEmpty();
    assertThat(ListMessage.decode(ADDRESS, Arrays.copyOf(MESSAGE, MESSAGE.length - 1))).isEmpty();
    assertThat(ListMessage.decode(InetAddress.ofLiteral("10.0.0.101"), MESSAGE)).isEmpty();
  }

  @Test
  void aFileThatIsCutOffKeepsItsWholeGenerations(@TempDir Path directory) throws IOException {
    var file = new ClientListFile(directory, ADDRESS);
    file.write(KnownClients.none(4).with(1, ONE).with(2, ONE));
    assertThat(file.read().generations()).hasSize(2);

    Path path = directory.resolve("clients-10.0.0.100");
    Files.write(path, Arrays.copyOf(Files.readAllBytes(path), (int) Files.size(path) - 1));
    assertThat(file.read().generations()).hasSize(1);

    file.write(KnownClients.none(4));
    assertThat(directory).isEmptyDirectory();
  }
}
