package dev.lockstep.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.Application;
import dev.lockstep.cli.web.ServedGroup;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.http.Route;
import dev.lockstep.services.kv.KeyValueService;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Adds {@code lockstep kv} and {@code lockstep map}, and looks after their quota. */
@NullMarked
public final class KvApplication implements Application {
  @Override
  public String name() {
    return "kv";
  }

  @Override
  public Class<?> command() {
    return KvCommand.class;
  }

  @Override
  public List<String> names() {
    return List.of(name(), "map");
  }

  @Override
  public Class<?> command(String name) {
    return name.equals(name()) ? command() : MapCommand.class;
  }

  @Override
  public void afterUp(ClusterDirectory directory, PrintWriter out)
      throws IOException, InterruptedException {
    DefaultQuota.setIfNew(directory, out);
  }

  @Override
  public void afterStatus(
      ClusterDirectory directory, List<? extends JsonNode> statuses, PrintWriter out) {
    DefaultQuota.remindIfNone(directory, statuses, out);
  }

  @Override
  public List<Route> routes(ServedGroup group) {
    return group.runs(KeyValueService.class) ? KvRoutes.of(group.invoker()) : List.of();
  }
}
