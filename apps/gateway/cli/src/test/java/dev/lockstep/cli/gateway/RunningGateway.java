package dev.lockstep.cli.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.cli.fixtures.ServingCommand;
import dev.lockstep.cli.fixtures.TestGroup;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A gateway on a free port, and a caller that has its token. */
final class RunningGateway implements AutoCloseable {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  final ServingCommand command;
  final URI address;
  final String token;

  private RunningGateway(ServingCommand command) throws Exception {
    this.command = command;
    address = URI.create(command.await("listens on (\\S+)\\. "));
    token = Files.readString(Path.of(command.await("token is in (\\S+)\\. "))).strip();
  }

  static RunningGateway of(TestGroup group, String arguments) throws Exception {
    return new RunningGateway(
        ServingCommand.onThread(
            group.path(""), group.arguments("gateway --listen 0 " + arguments)));
  }

  static RunningGateway inJvm(Path folder, List<String> javaOptions, String... options)
      throws Exception {
    List<String> arguments =
        new ArrayList<>(List.of("gateway", folder.toString(), "--listen", "0"));
    arguments.addAll(List.of(options));
    return new RunningGateway(ServingCommand.inJvm(folder.getParent(), javaOptions, arguments));
  }

  HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(address + path))
        .header("Authorization", "Bearer " + token)
        .timeout(Duration.ofSeconds(60));
  }

  static <T> HttpResponse<T> send(HttpRequest.Builder request, HttpResponse.BodyHandler<T> body)
      throws IOException, InterruptedException {
    return HTTP.send(request.build(), body);
  }

  /** The body may be null. Headers are names and values in turn. */
  HttpResponse<String> call(String method, String path, String body, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        request(path)
            .method(
                method,
                body == null
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofString(body));
    return send(
        headers.length == 0 ? request : request.headers(headers),
        HttpResponse.BodyHandlers.ofString());
  }

  /** The status, a space and the body. */
  String ask(String method, String path, String body, String... headers)
      throws IOException, InterruptedException {
    HttpResponse<String> response = call(method, path, body, headers);
    return response.statusCode() + " " + response.body().strip();
  }

  JsonNode json(String path) throws IOException, InterruptedException {
    return new ObjectMapper().readTree(call("GET", path, null).body());
  }

  @Override
  public void close() {
    command.close();
  }
}
