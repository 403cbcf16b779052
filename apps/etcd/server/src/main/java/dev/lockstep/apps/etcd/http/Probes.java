package dev.lockstep.apps.etcd.http;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** What the HTTP interface reports beside the API. */
@NullMarked
public interface Probes {
  /** The version of etcd that clients are told. */
  String version();

  /** Why the store does not serve, or an empty text. It completes within seconds. */
  CompletableFuture<String> trouble(boolean withAlarms);

  /** The metrics in Prometheus' text format. */
  String metrics();
}
