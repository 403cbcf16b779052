package dev.lockstep.cli.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The containers of one pod as processes. Each has the pod's user and mounts, and a read-only root
 * with this machine's programs and the image's {@code /opt}. An image is a folder of its name.
 */
final class PodProcesses {
  private static final String JAVA_HOME = System.getProperty("java.home");

  private final Hosts hosts;
  private final JsonNode pod;
  private final JsonNode spec;
  private final String name;
  private final String application;
  private final int host;
  private final Map<String, Path> volumes = new HashMap<>();
  private final Map<String, Process> processes = new HashMap<>();

  PodProcesses(Hosts hosts, JsonNode pod) {
    this.hosts = hosts;
    this.pod = pod;
    spec = pod.path("spec");
    name = pod.at("/metadata/name").asText();
    application = pod.at("/metadata/labels").path("app.kubernetes.io/name").asText();
    host =
        pod.at("/metadata/labels")
            .path("apps.kubernetes.io/pod-index")
            .asInt(application.endsWith("-gateway") ? ProcessKubelet.GATEWAY_HOST : Hosts.CLIENT);
  }

  /** Starts what is due, and returns the pod's phase, or "Ready". */
  String advance() throws Exception {
    if (!mountVolumes()) {
      return "Pending";
    }
    for (JsonNode container : spec.path("initContainers")) {
      if (!hasSucceeded(container)) {
        keepRunning(container);
        return "Pending";
      }
    }
    boolean isReady = true;
    for (JsonNode container : spec.path("containers")) {
      if (spec.path("restartPolicy").asText().equals("OnFailure") && hasSucceeded(container)) {
        return "Succeeded";
      }
      isReady &= keepRunning(container) && passesProbe(container);
    }
    return isReady ? "Ready" : "Running";
  }

  void stop() {
    for (Process sandbox : processes.values()) {
      // The sandbox's second process reaps the container's first.
      sandbox.children().flatMap(ProcessHandle::children).forEach(ProcessHandle::destroy);
    }
    processes.values().forEach(each -> each.onExit().orTimeout(30, TimeUnit.SECONDS).join());
  }

  private boolean hasSucceeded(JsonNode container) {
    Process process = processes.get(container.path("name").asText());
    return process != null && !process.isAlive() && process.exitValue() == 0;
  }

  /** Returns whether it ran already. */
  private boolean keepRunning(JsonNode container) throws Exception {
    String own = container.path("name").asText();
    if (processes.containsKey(own) && processes.get(own).isAlive()) {
      return true;
    }
    Map<String, String> variables = variables(container);
    Path exec =
        hosts.file(
            "exec/"
                + (pod.at("/metadata/labels").has("pod-template-hash") ? application : name)
                + "."
                + own);
    Installations.script(
        exec,
        "exec "
            + sandbox(container, variables).stream()
                .map(word -> "'" + word + "'")
                .collect(Collectors.joining(" "))
            + " \"$@\"");
    List<String> command = new ArrayList<>(List.of(exec.toString()));
    if (!container.has("command")) {
      command.add("lockstep");
    }
    Stream.of("command", "args")
        .forEach(key ->
            container.path(key).forEach(word -> command.add(expand(word.asText(), variables))));
    processes.put(
        own,
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(hosts.file(name + "." + own + ".log").toFile()))
            .start());
    return false;
  }

  private static String expand(String text, Map<String, String> variables) {
    return Pattern.compile("\\$\\((\\w+)\\)")
        .matcher(text)
        .replaceAll(found -> variables.get(found.group(1)));
  }

  private Map<String, String> variables(JsonNode container) {
    Map<String, String> all = new HashMap<>();
    all.put("PATH", "/opt/lockstep/bin:/usr/bin:/bin");
    all.put("HOME", "/var/lib/lockstep");
    all.put("JAVA_HOME", JAVA_HOME);
    all.put("KUBERNETES_SERVICE_HOST", hosts.address(Hosts.CLIENT));
    all.put("KUBERNETES_SERVICE_PORT", "6443");
    for (JsonNode each : container.path("env")) {
      String field = each.at("/valueFrom/fieldRef/fieldPath").asText();
      String label = field.replaceFirst("metadata.labels\\['(.*)']", "$1");
      JsonNode value =
          field.isEmpty()
              ? each.path("value")
              : label.equals(field)
                  ? pod.at("/" + field.replace('.', '/'))
                  : pod.at("/metadata/labels").path(label);
      all.put(each.path("name").asText(), value.asText());
    }
    all.merge("LOCKSTEP_JAVA_OPTS", Installations.JAVA_OPTIONS, (own, quick) -> own + " " + quick);
    return all;
  }

  private List<String> sandbox(JsonNode container, Map<String, String> variables) throws Exception {
    Path names =
        Files.writeString(
            hosts.file("pod-names"),
            IntStream.range(0, 4)
                .mapToObj(id -> hosts.address(id) + " lockstep-" + id + ".lockstep.default.svc\n")
                .collect(Collectors.joining("", "127.0.0.1 localhost\n", "")),
            StandardOpenOption.CREATE);
    List<String> words =
        new ArrayList<>(
            host == Hosts.CLIENT ? List.of() : List.of("nsenter", "--net=/run/netns/h" + host));
    words.addAll(
        List.of(
            "bwrap --unshare-pid --proc /proc --dev /dev --clearenv --cap-add CAP_SETUID --cap-add CAP_SETGID"
                .split(" ")));
    Stream.of(
            "/etc",
            "/var",
            "/var/lib",
            "/var/lib/lockstep",
            "/var/run",
            "/var/run/secrets",
            "/var/run/secrets/kubernetes.io")
        .forEach(folder -> words.addAll(List.of("--perms", "0755", "--dir", folder)));
    words.addAll(
        List.of(
            "--ro-bind", hosts.file(container.path("image").asText() + "/opt").toString(), "/opt"));
    try (Stream<Path> etc = Files.list(Path.of("/etc"))) {
      Stream.concat(
              Stream.of(
                  "/usr",
                  "/bin",
                  "/lib",
                  "/lib64",
                  "/etc/alternatives",
                  "/etc/ld.so.cache",
                  JAVA_HOME),
              etc.map(Path::toString).filter(folder -> folder.startsWith("/etc/java")))
          .forEach(folder -> words.addAll(List.of("--ro-bind-try", folder, folder)));
    }
    words.addAll(List.of("--ro-bind", names.toString(), "/etc/hosts"));
    Path resolver =
        Files.writeString(
            hosts.file("pod-resolver"), "nameserver 127.0.0.1\n", StandardOpenOption.CREATE);
    words.addAll(List.of("--ro-bind", resolver.toString(), "/etc/resolv.conf"));
    for (JsonNode mount : container.path("volumeMounts")) {
      Path source =
          volumes
              .get(mount.path("name").asText())
              .resolve(expand(mount.path("subPathExpr").asText(), variables));
      words.addAll(
          List.of(
              mount.path("readOnly").asBoolean() ? "--ro-bind" : "--bind",
              folder(source).toString(),
              mount.path("mountPath").asText()));
    }
    variables.forEach((key, value) -> words.addAll(List.of("--setenv", key, value)));
    words.addAll(
        List.of("--remount-ro", "/", "--chdir", "/var/lib/lockstep", "setpriv", "--clear-groups"));
    words.add("--reuid=" + spec.at("/securityContext/runAsUser").asInt());
    words.add("--regid=" + spec.at("/securityContext/runAsGroup").asInt());
    return words;
  }

  /** It belongs to root and the pod's {@code fsGroup}. */
  private Path folder(Path folder) throws Exception {
    if (!Files.exists(folder)) {
      Hosts.run(
          Hosts.CLIENT,
          "install -d -m 2775 -g %d '%s'"
              .formatted(spec.at("/securityContext/fsGroup").asInt(), folder));
    }
    return folder;
  }

  /** Returns false while a Secret or a ConfigMap that it needs is missing. */
  private boolean mountVolumes() throws Exception {
    for (JsonNode volume : spec.path("volumes")) {
      String own = volume.path("name").asText();
      String claim = volume.at("/persistentVolumeClaim/claimName").asText();
      Path folder =
          folder(
              hosts.file(
                  claim.isEmpty()
                      ? "pods/" + pod.at("/metadata/uid").asText() + "/" + own
                      : "claims/" + claim));
      volumes.put(own, folder);
      boolean isEmpty = Objects.requireNonNull(folder.toFile().list()).length == 0;
      if (isEmpty && !fill(folder, volume)) {
        return false;
      }
    }
    return true;
  }

  private boolean fill(Path folder, JsonNode volume) throws Exception {
    if (volume.has("projected")) {
      String request = "serviceaccounts/" + spec.path("serviceAccountName").asText() + "/token";
      Files.writeString(
          folder.resolve("token"),
          ProcessKubelet.api("POST", request, "{}").at("/status/token").asText());
      Files.writeString(folder.resolve("namespace"), "default");
      Files.writeString(
          folder.resolve("ca.crt"), Files.readString(hosts.file("certificates/apiserver.crt")));
    } else if (volume.has("secret") || volume.has("configMap")) {
      boolean isSecret = volume.has("secret");
      JsonNode source = volume.path(isSecret ? "secret" : "configMap");
      JsonNode found =
          ProcessKubelet.api(
              "GET",
              isSecret
                  ? "secrets/" + source.path("secretName").asText()
                  : "configmaps/" + source.path("name").asText(),
              "");
      for (String key : List.of("data", "binaryData")) {
        for (Map.Entry<String, JsonNode> file : found.path(key).properties()) {
          boolean isText = !isSecret && key.equals("data");
          Path draft =
              Files.write(
                  folder.resolve(".draft"),
                  isText
                      ? file.getValue().asText().getBytes(UTF_8)
                      : file.getValue().binaryValue());
          Files.setAttribute(draft, "unix:mode", source.path("defaultMode").asInt());
          Files.move(draft, folder.resolve(file.getKey()));
        }
      }
      return !found.isMissingNode() || source.path("optional").asBoolean();
    }
    return true;
  }

  private boolean passesProbe(JsonNode container) {
    JsonNode probe = container.path("readinessProbe");
    if (probe.isMissingNode()) {
      return true;
    }
    JsonNode port =
        container.path("ports").findParents("name").stream()
            .filter(each -> each.path("name").equals(probe.findValue("port")))
            .findAny()
            .orElseThrow()
            .path("containerPort");
    if (probe.has("httpGet")) {
      String url =
          "http://" + hosts.address(host) + ":" + port + probe.at("/httpGet/path").asText();
      return !HostedGroup.http(url, "", 3_000).isMissingNode();
    }
    try {
      new Socket(hosts.address(host), port.asInt()).close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
