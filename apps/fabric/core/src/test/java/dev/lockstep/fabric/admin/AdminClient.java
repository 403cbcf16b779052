package dev.lockstep.fabric.admin;

import com.google.protobuf.ByteString;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;

/** Sends the requests that osnadmin sends. Each answer is the status, a space and the body. */
public record AdminClient(HttpClient http, String base) {
  public static final String CHANNELS = "/participation/v1/channels";

  public static AdminClient plain(int port) {
    return new AdminClient(
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
        "http://127.0.0.1:" + port);
  }

  /** With the certificate in an orderer's tls folder, or with none if that is null. */
  public static AdminClient tls(int port, Path authority, Path own) throws Exception {
    SslContextBuilder tls =
        SslContextBuilder.forClient().sslProvider(SslProvider.JDK).trustManager(authority.toFile());
    if (own != null) {
      tls.keyManager(own.resolve("server.crt").toFile(), own.resolve("server.key").toFile());
    }
    return new AdminClient(
        HttpClient.newBuilder().sslContext(((JdkSslContext) tls.build()).context()).build(),
        "https://127.0.0.1:" + port);
  }

  public HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(base + path));
  }

  public String send(HttpRequest.Builder request) throws Exception {
    HttpResponse<String> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body().strip();
  }

  public String get(String path) throws Exception {
    return send(request(path));
  }

  public String remove(String channel) throws Exception {
    return send(request(CHANNELS + "/" + channel).DELETE());
  }

  public String join(ByteString block) throws Exception {
    return post("config-block", block);
  }

  String post(String part, ByteString content) throws Exception {
    String head =
        "--b0undary\r\nContent-Disposition: form-data; name=\"%s\"; filename=\"config.block\"\r\n"
            + "Content-Type: application/octet-stream\r\n\r\n";
    ByteString body =
        ByteString.copyFromUtf8(head.formatted(part))
            .concat(content)
            .concat(ByteString.copyFromUtf8("\r\n--b0undary--\r\n"));
    return send(
        request(CHANNELS)
            .header("Content-Type", "multipart/form-data; boundary=b0undary")
            .POST(HttpRequest.BodyPublishers.ofByteArray(body.toByteArray())));
  }
}
