package dev.lockstep.cli.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.api.InvocationException;
import dev.lockstep.api.Invoker;
import dev.lockstep.cli.Main;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.launch.JavaCommand;
import dev.lockstep.services.map.BftMapList;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The service {@code map}: in crash mode on three hosts, and in Byzantine mode on four. */
final class HostedLockstep extends HostedGroup {
  private final Optional<String> releasedJar;
  private final BftMapList map;

  /** With a released jar, the hosts with odd numbers run that. */
  HostedLockstep(Hosts hosts, Optional<String> releasedJar) throws Exception {
    super(hosts);
    this.releasedJar = releasedJar;
    List<String> init =
        lockstep(
            1,
            "init",
            hosts.file("g").toString(),
            "--replicas=" + hosts.count(),
            "--host-list=" + ids().stream().map(Hosts::name).collect(Collectors.joining(",")));
    if (hosts.count() == 3) {
      init.add("--crash-only");
    }
    assertThat(hosts.start(Hosts.CLIENT, init).waitFor()).isZero();
    for (int host : ids()) {
      Path settings = hosts.file("g/replica-" + host + "/replica.yaml");
      Files.writeString(
          settings, Files.readString(settings).replace("127.0.0.1", Hosts.adminAddress(host)));
    }
    map = new BftMapList(client());
  }

  private List<String> lockstep(int host, String... arguments) {
    String classPath =
        releasedJar.filter(jar -> host % 2 == 1).orElse(System.getProperty("java.class.path"));
    // The JVM's usual name cache, as an embedded replica has it.
    List<String> options =
        List.of(
            "-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Dsun.net.inetaddr.ttl=30");
    List<String> words = new ArrayList<>(JavaCommand.of(options, classPath, Main.class));
    words.addAll(List.of(arguments));
    return words;
  }

  ServiceProxy client() throws IOException {
    return ServiceProxy.builder(ClientDirectory.open(hosts.file("g/client"))).build();
  }

  /** One that rests before each call. */
  Invoker slowClient() throws IOException {
    ServiceProxy client = client();
    return (Invoker)
        Proxy.newProxyInstance(
            Invoker.class.getClassLoader(),
            new Class<?>[] {Invoker.class},
            (self, method, arguments) -> {
              Thread.sleep(100);
              try {
                return method.invoke(client, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @Override
  List<String> command(int host) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "env",
                "LD_PRELOAD=/usr/$LIB/faketime/libfaketimeMT.so.1",
                "FAKETIME_TIMESTAMP_FILE=" + hosts.file("clock-" + host),
                "FAKETIME_CACHE_DURATION=1",
                "FAKETIME_DONT_FAKE_MONOTONIC=1",
                "FAKETIME_FORCE_MONOTONIC_FIX=0",
                "NO_FAKE_STAT=1"));
    words.addAll(
        lockstep(host, "replica", hosts.file("g/replica-" + host).toString(), "--service=map"));
    return words;
  }

  @Override
  boolean write() {
    try {
      map.put("steady", List.of("x".repeat(200)));
      return true;
    } catch (InvocationException e) {
      return false;
    }
  }

  @Override
  JsonNode status(int host) {
    return http("http://" + Hosts.adminAddress(host) + ":7002/status", "", 3000);
  }

  List<String> codes(int host) {
    return status(host).path("conditions").findValuesAsText("code");
  }

  @Override
  boolean isReady(int host) {
    return status(host).path("healthy").asBoolean();
  }

  @Override
  int leader() {
    return status(0).path("leader").asInt();
  }

  @Override
  long term() {
    return status(0).path("regency").asLong();
  }
}
