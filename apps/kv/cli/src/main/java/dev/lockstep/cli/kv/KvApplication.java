package dev.lockstep.cli.kv;

import dev.lockstep.cli.Application;
import dev.lockstep.cli.web.ServedGroup;
import dev.lockstep.http.Route;
import dev.lockstep.services.kv.KeyValueService;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Adds {@code lockstep kv} and {@code lockstep map}. */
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
  public List<Route> routes(ServedGroup group) {
    return group.runs(KeyValueService.class) ? KvRoutes.of(group.invoker()) : List.of();
  }
}
