package dev.regent.agent.service.hook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.regent.agent.linux.process.Commands;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example for on-role-change, with only its two addresses changed. */
class NotifyExampleTest {
  private static final Path EXAMPLE = Path.of("../config/examples/monitoring/notify");

  @Test
  void itCallsAWebhookAndSendsMail(@TempDir Path directory) throws Exception {
    InetAddress here = InetAddress.getLoopbackAddress();
    CompletableFuture<String> posted = new CompletableFuture<>();
    HttpServer web = HttpServer.create(new InetSocketAddress(here, 0), 0);
    web.createContext(
        "/",
        exchange -> {
          posted.complete(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    web.start();
    try (ServerSocket smtp = new ServerSocket(0, 1, here)) {
      FutureTask<String> mail = new FutureTask<>(() -> receive(smtp));
      Thread.ofVirtual().start(mail);
      String text =
          Files.readString(EXAMPLE)
              .replaceFirst(
                  "(?m)^webhook=.*", "webhook=http://127.0.0.1:" + web.getAddress().getPort())
              .replaceFirst("(?m)^smtp=.*", "smtp=smtp://127.0.0.1:" + smtp.getLocalPort());
      assertThat(text).doesNotContain("chat.example.org", "mail.example.org");
      String script = Files.writeString(directory.resolve("notify"), text).toString();

      var _ =
          Commands.output(
              List.of("env", "no_proxy=*", "sh", script, "on_role_change", "primary", "orders"),
              Duration.ofMinutes(1));

      assertThat(posted.get(1, TimeUnit.MINUTES))
          .matches("\\{\"text\": \"orders on .*: primary\"}");
      assertThat(mail.get(1, TimeUnit.MINUTES)).containsPattern("Subject: orders on .*: primary");
    } finally {
      web.stop(0);
    }
  }

  /** Receives one message over SMTP (RFC 5321). */
  private static String receive(ServerSocket smtp) throws IOException {
    try (Socket client = smtp.accept()) {
      var said = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
      String mail = "";
      answer(client, 220);
      for (String line = said.readLine();
          line != null && !line.equals("QUIT");
          line = said.readLine()) {
        if (line.equals("DATA")) {
          answer(client, 354);
          mail = said.lines().takeWhile(one -> !one.equals(".")).collect(Collectors.joining("\n"));
        }
        answer(client, 250);
      }
      answer(client, 221);
      return mail;
    }
  }

  private static void answer(Socket client, int code) throws IOException {
    client.getOutputStream().write((code + " so it is\r\n").getBytes(UTF_8));
  }
}
