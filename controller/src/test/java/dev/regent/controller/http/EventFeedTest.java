package dev.regent.controller.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.Revision;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Reads server-sent events as a browser does. The clock stands still, so only changes cause events.
 */
@Timeout(20)
class EventFeedTest {
  private static final String PATH = "/api/v1/databases/orders/events";

  private final RunningServer server = new RunningServer();
  private final HttpClient client = HttpClient.newHttpClient();

  @BeforeEach
  void beA() {
    server.access.become(Samples.primary());
    server.access.entries = Stream.of(17, 16, 15).map(index -> entry(3, index)).toList();
  }

  @AfterEach
  void stop() {
    client.shutdownNow();
    server.close();
  }

  @Test
  void aNewReaderGetsTheClusterTheLastEntriesOldestFirstAndTheStatus() throws Exception {
    Iterator<String> lines = read();

    assertThat(next(lines, 5))
        .containsExactly("cell", "entry 3.15", "entry 3.16", "entry 3.17", "status");
  }

  @Test
  void aReconnectingReaderGetsEachEntryExactlyOnce() throws Exception {
    Iterator<String> lines = read("Last-Event-ID", "3.16");

    assertThat(next(lines, 3)).containsExactly("cell", "entry 3.17", "status");
  }

  @Test
  void aNewEntryComesByItselfWithTheStatusThatItLedTo() throws Exception {
    Iterator<String> lines = read("Last-Event-ID", Samples.REVISION.toString());
    assertThat(next(lines, 2)).containsExactly("cell", "status");

    server.access.entries = List.of(entry(4, 1), entry(3, 17));
    server.access.become(Samples.at(Samples.revision(4, 1)));

    assertThat(next(lines, 2)).containsExactly("entry 4.1", "status");
  }

  @Test
  void aLongBacklogArrivesCompleteAndInOrderBeforeTheStatus() throws Exception {
    server.access.store(
        IntStream.rangeClosed(1, 200).mapToObj(i -> entry(4, i)).toList().reversed());

    List<String> events = next(read("Last-Event-ID", "4.20"), 182);

    assertThat(events.subList(1, 181))
        .isEqualTo(IntStream.rangeClosed(21, 200).mapToObj(i -> "entry 4." + i).toList());
    assertThat(events.getLast()).isEqualTo("status");
  }

  @Test
  void aReplicaThatIsDownSaysWhy() throws Exception {
    server.access.view = Optional.empty();

    assertThat(next(read(), 2)).containsExactly("cell", "down");
  }

  @Test
  void aMalformedEventIdIsRefused() throws Exception {
    HttpRequest request = request("Last-Event-ID", "yesterday").build();

    var answer = client.send(request, BodyHandlers.ofString());

    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(answer.body()).contains("3.18", "yesterday");
  }

  private static Entry entry(long term, long index) {
    Revision revision = Samples.revision(term, index);
    return Samples.entry(
        revision, new LedgerEvent.LeaderElected(Samples.W), Samples.state(Samples.PRIMARY_ON_A));
  }

  private HttpRequest.Builder request(String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + server.address + PATH));
    return headers.length == 0 ? request : request.headers(headers);
  }

  private Iterator<String> read(String... headers) throws IOException, InterruptedException {
    var answer = client.send(request(headers).build(), BodyHandlers.ofLines());
    assertThat(answer.headers().firstValue("Content-Type").orElse(""))
        .startsWith("text/event-stream");
    return answer.body().iterator();
  }

  /** Reads the next events, and returns the name of each with its ID, if it has one. */
  private static List<String> next(Iterator<String> lines, int count) {
    List<String> events = new ArrayList<>();
    String id = "";
    while (events.size() < count) {
      String line = lines.next();
      if (line.startsWith("id: ")) {
        id = " " + line.substring("id: ".length());
      } else if (line.startsWith("event: ")) {
        events.add(line.substring("event: ".length()) + id);
        id = "";
      }
    }
    return events;
  }
}
