package dev.lockstep.cli.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Stands in for the nodes of a Kubernetes cluster. It runs the containers of all pods as {@link
 * PodProcesses}, and reports their status through {@code kubectl proxy}.
 */
final class ProcessKubelet extends Thread {
  /** One for each replica, and one for the gateway. Other pods listen on no port. */
  static final int HOSTS = 5;

  static final int GATEWAY_HOST = 4;

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final Hosts hosts;
  private final Map<String, PodProcesses> pods = new HashMap<>();
  private final Map<String, String> reported = new HashMap<>();

  ProcessKubelet(Hosts hosts) {
    this.hosts = hosts;
    setDaemon(true);
  }

  /** A missing node unless the server accepts the request. */
  static JsonNode api(String method, String path, String body)
      throws IOException, InterruptedException {
    HttpResponse<String> response =
        HTTP.send(
            HttpRequest.newBuilder(
                    URI.create("http://127.0.0.1:8001/api/v1/namespaces/default/" + path))
                .header(
                    "Content-Type",
                    method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    return response.statusCode() < 300 ? JSON.readTree(response.body()) : JSON.missingNode();
  }

  @Override
  public void run() {
    try {
      while (true) {
        synchronize();
        Thread.sleep(1_000);
      }
    } catch (Throwable e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  /** Stops the pods that are gone, and advances the others. */
  synchronized void synchronize() throws Exception {
    Map<String, JsonNode> wanted = new HashMap<>();
    api("GET", "pods", "")
        .path("items")
        .forEach(pod -> wanted.put(pod.at("/metadata/uid").asText(), pod));
    // Pods without a node vanish at once. Their successors need the ports and the volumes.
    for (String uid : List.copyOf(pods.keySet())) {
      if (!wanted.containsKey(uid)) {
        pods.remove(uid).stop();
      }
    }
    for (Map.Entry<String, JsonNode> pod : wanted.entrySet()) {
      String status =
          pods.computeIfAbsent(pod.getKey(), any -> new PodProcesses(hosts, pod.getValue()))
              .advance();
      if (!status.equals(reported.put(pod.getKey(), status))) {
        api(
            "PATCH",
            "pods/" + pod.getValue().at("/metadata/name").asText() + "/status",
            """
            {"metadata": {"uid": "%s"}, "status": {"phase": "%s", "conditions": [{"type": "Ready", "status": "%s", "lastTransitionTime": "%s"}]}}
            """
                .formatted(
                    pod.getKey(),
                    status.equals("Ready") ? "Running" : status,
                    status.equals("Ready") ? "True" : "False",
                    Instant.now().truncatedTo(ChronoUnit.SECONDS)));
      }
    }
  }
}
