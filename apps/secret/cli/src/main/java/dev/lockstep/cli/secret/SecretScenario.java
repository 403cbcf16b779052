package dev.lockstep.cli.secret;

import dev.lockstep.apps.secret.SecretClient;
import dev.lockstep.cli.growth.Rig;
import dev.lockstep.cli.growth.Scenario;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The store for secrets, on four replicas, in the growth benchmark. */
@NullMarked
public final class SecretScenario implements Scenario {
  private static final byte[] VALUE = new byte[1000];

  /** Made by the service loader. */
  public SecretScenario() {}

  @Override
  public String name() {
    return "secret";
  }

  @Override
  public int size() {
    return 50;
  }

  private static SecretClient client(Rig rig) throws IOException {
    return new SecretClient(rig.proxy(), Duration.ofMinutes(1));
  }

  @Override
  public void found(Rig rig) throws Exception {
    rig.init("secret init g");
    rig.lockstep("up g");
  }

  @Override
  public void resize(Rig rig, int from, int to) throws Exception {
    SecretClient secrets = client(rig);
    IntStream.range(from, to).forEach(i -> secrets.put("s" + i, VALUE, List.of()));
    IntStream.range(to, from).forEach(i -> secrets.delete("s" + i));
  }

  @Override
  public void measure(Rig rig, int size) throws Exception {
    SecretClient secrets = client(rig);
    rig.each("description", () -> secrets.describe("s0"));
    rig.each("put", () -> secrets.put("s0", VALUE, List.of()));
    rig.each("get", () -> secrets.get("s1"));
    rig.calls("get", Rig.Via.HTTP, i -> rig.http("GET", "/v1/secrets/s2", ""));
    rig.command("get", 1, "secret get g s3");
  }
}
