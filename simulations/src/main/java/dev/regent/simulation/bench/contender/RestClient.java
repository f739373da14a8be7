package dev.regent.simulation.bench.contender;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/**
 * Sends requests to a compared product's HTTP API, from the network namespace of the calling
 * thread.
 */
final class RestClient {
  static final int OK = 200;
  private static final int CONNECT_MILLIS = 1000;
  private static final int ANSWER_MILLIS = 60_000;

  private RestClient() {}

  /** An HTTP response. */
  record Answer(int status, String body) {}

  static Answer get(String url) throws IOException {
    return answer(open(url));
  }

  /** Sends a JSON document; the answer may take a minute. */
  static Answer post(String url, String json) throws IOException {
    HttpURLConnection connection = open(url);
    connection.setRequestMethod("POST");
    connection.setRequestProperty("Content-Type", "application/json");
    connection.setDoOutput(true);
    connection.getOutputStream().write(json.getBytes(StandardCharsets.UTF_8));
    return answer(connection);
  }

  private static HttpURLConnection open(String url) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
    connection.setConnectTimeout(CONNECT_MILLIS);
    connection.setReadTimeout(ANSWER_MILLIS);
    return connection;
  }

  private static Answer answer(HttpURLConnection connection) throws IOException {
    int status = connection.getResponseCode();
    boolean isError = status >= HttpURLConnection.HTTP_BAD_REQUEST;
    try (InputStream body = isError ? connection.getErrorStream() : connection.getInputStream()) {
      String text = body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8);
      return new Answer(status, text);
    }
  }
}
