package dev.lockstep.apps.etcd;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;

/** An HTTP client of a gateway or of etcd. */
final class Json {
  private static final HttpClient CLIENT =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();

  private final int port;

  Json(int port) {
    this.port = port;
  }

  private HttpRequest.Builder to(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
  }

  HttpResponse<String> get(String path) throws Exception {
    return CLIENT.send(to(path).build(), HttpResponse.BodyHandlers.ofString());
  }

  /** Single quotes in the body stand for double ones. */
  private HttpRequest.Builder posting(String path, String body) {
    return to(path).POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
  }

  HttpResponse<String> post(String path, String body) throws Exception {
    return CLIENT.send(posting(path, body).build(), HttpResponse.BodyHandlers.ofString());
  }

  int statusWith(String header, String value, String path, String body) throws Exception {
    return CLIENT
        .send(
            posting(path, body).header(header, value).build(),
            HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }

  /** The lines of a streamed response. Closing the reader ends the call. */
  BufferedReader stream(String path, String body) throws Exception {
    return new BufferedReader(
        new InputStreamReader(
            CLIENT
                .send(posting(path, body).build(), HttpResponse.BodyHandlers.ofInputStream())
                .body(),
            StandardCharsets.UTF_8));
  }
}
