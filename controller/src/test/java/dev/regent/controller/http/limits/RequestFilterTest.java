package dev.regent.controller.http.limits;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import akka.util.ByteString;
import dev.regent.controller.Damage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequestFilterTest {
  private static final String GET = "GET /primary?lag=1MB HTTP/1.1\r\nHost: a\r\n";
  private static final String CHUNKED = "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";
  private static final List<String> SAMPLES =
      List.of(
          GET + "Cookie: a=b\r\nAccept: */*\r\nConnection: close\r\n\r\n",
          "POST / HTTP/1.0\nContent-Length: 5\n\nhello",
          CHUNKED + "2;a=b\r\nhe\r\n3\r\nllo\r\n0\r\nTrailer: x\r\n\r\n");

  private final Random random = new Random(Damage.SEED);

  @Test
  void headersThatRegentDoesNotReadAreDropped() {
    String cookie = "Cookie: \u00e4" + "x".repeat(60_000) + "\r\n";

    assertThat(filtered("\r\n" + GET + cookie + "Regent-Refusal: MALFORMED\r\n\r\n"))
        .isEqualTo(GET + "\r\n");
  }

  @Test
  void theTokenOfAProxyIsCutOff() {
    String header = "Authorization: Negotiate " + "x".repeat(40_000);

    assertThat(filtered(GET + header + "\r\n\r\n"))
        .isEqualTo(GET + header.substring(0, 512) + "\r\n\r\n");
  }

  @Test
  void everyHeaderThatTheCodeReadsIsKept() throws IOException {
    Pattern read = Pattern.compile("getHeader\\(\"([^\"]+)\"\\)");
    List<String> names = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        read.matcher(Files.readString(file))
            .results()
            .forEach(one -> names.add(one.group(1).toLowerCase(Locale.ROOT)));
      }
    }
    assertThat(names).isNotEmpty().isSubsetOf(RequestHead.TEXT);
  }

  @Test
  void smallChunksAreJoined() {
    assertThat(filtered(CHUNKED + "1\r\nx\r\n".repeat(4097) + "0\r\nTrailer: x\r\n\r\n"))
        .isEqualTo(CHUNKED + "1000\r\n" + "x".repeat(4096) + "\r\n1\r\nx\r\n0\r\n\r\n");
  }

  @Test
  void aBodyIsNeverTakenForARequest() {
    String post = "POST / HTTP/1.1\r\nContent-Length: 9000\r\n\r\n" + "\r\n\0".repeat(3000);

    assertThat(pieces(post + GET + "\r\n", Integer.MAX_VALUE)).hasSize(4).endsWith(GET + "\r\n");
    assertThat(filtered(post)).isEqualTo(post);
  }

  @Test
  void inputPastALimitIsRefusedBeforeItEnds() {
    assertRefused(GET + "Cookie: " + "x".repeat(RequestHead.MAX_BYTES), RequestRefusal.LONG_HEAD);
    assertRefused("\r\n".repeat(RequestHead.MAX_BYTES), RequestRefusal.LONG_HEAD);
    assertRefused(GET + "Connection: a\r\n".repeat(50), RequestRefusal.LONG_HEADER);
    assertRefused(GET + "Expect: " + "x".repeat(3072), RequestRefusal.LONG_HEADER);
    assertRefused(GET + "Connection: " + "a,".repeat(24), RequestRefusal.LONG_HEADER);
    assertRefused("GET /" + "x".repeat(2100), RequestRefusal.LONG_URL);
    assertRefused("GET " + "/a".repeat(33) + " HTTP/1.1\r\n", RequestRefusal.LONG_URL);
    for (String endless : List.of("0".repeat(600), "0\r\n" + "a: b\r\n".repeat(70))) {
      RequestFilter filter = new RequestFilter();
      assertThat(filter.next(ISO_8859_1.encode(CHUNKED)).utf8String()).isEqualTo(CHUNKED);
      assertThat(filter.next(ISO_8859_1.encode(endless))).isSameAs(RequestBody.BROKEN);
    }
  }

  @Test
  void littleIsReadAfterARefusal() {
    RequestFilter filter = new RequestFilter();
    assertThat(filter.next(ISO_8859_1.encode("\0")).nonEmpty()).isTrue();

    assertThat(filter.next(ByteBuffer.allocate(32 * 1024)).isEmpty()).isTrue();
    assertThat(filter.hasEnded()).isFalse();
    assertThat(filter.next(ByteBuffer.allocate(1)).isEmpty()).isTrue();
    assertThat(filter.hasEnded()).isTrue();
  }

  @Test
  void aBodyWhoseEndIsAmbiguousIsRefused() {
    for (String headers :
        List.of(
            "Content-Length: 1\r\nContent-Length: 2",
            "Content-Length: 1\r\nTransfer-Encoding: chunked",
            "Transfer-Encoding: chunked\r\nContent-Length: 1",
            "Transfer-Encoding: gzip",
            "Content-Length: -1",
            "Content-Length: 18446744073709551617",
            "Transfer-Encoding: chunked;\"",
            "Content-Length : 1",
            "Accept: a\r\n Content-Length: 1",
            "Accept: a\rContent-Length: 1",
            "Accept: \u00f0\r\nContent-Length: 1")) {
      assertRefused(GET + headers + "\r\n\r\n" + GET + "\r\n", RequestRefusal.MALFORMED);
    }
  }

  @Test
  void anyInputGivesBoundedPiecesThatDoNotDependOnItsPackets() {
    Damage damage = new Damage();
    int most = RequestHead.MAX_URL_BYTES + RequestHead.MAX_KEPT_BYTES + 2 * RequestBody.PIECE_BYTES;
    for (int round = 0; round < 3000; round++) {
      String input = damage.of(SAMPLES);
      List<String> pieces = pieces(input, 1 + random.nextInt(200));
      String output = String.join("", pieces);

      assertThat(pieces).as(input).allMatch(piece -> piece.length() <= most);
      if (!output.endsWith("?\r\n") && !output.contains("Regent-Refusal")) {
        assertThat(filtered(input)).as(input).isEqualTo(output);
        assertThat(filtered(output)).as(input).isEqualTo(output);
      }
    }
  }

  private static void assertRefused(String input, RequestRefusal refusal) {
    assertThat(filtered(input)).as("%.80s", input).isEqualTo(refusal.request());
  }

  private static String filtered(String input) {
    return String.join("", pieces(input, Integer.MAX_VALUE));
  }

  private static List<String> pieces(String input, int packetBytes) {
    RequestFilter filter = new RequestFilter();
    List<String> pieces = new ArrayList<>();
    ByteString rest = ByteString.fromString(input, ISO_8859_1);
    for (; rest.nonEmpty(); rest = rest.drop(packetBytes)) {
      ByteBuffer packet = rest.take(packetBytes).asByteBuffer();
      Stream.generate(() -> filter.next(packet))
          .takeWhile(ByteString::nonEmpty)
          .forEach(one -> pieces.add(one.decodeString(ISO_8859_1)));
    }
    return pieces;
  }
}
