package dev.lockstep.launch;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.client.GroupManager;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.network.wire.StatusQuery;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.View;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;

/** Asks all replicas of a group for their status, as a client. It needs no quorum. */
@NullMarked
public final class GroupSurveyor implements AutoCloseable {
  private static final int VIEW_SECONDS = 5;
  private static final int ANSWER_SECONDS = 3;

  private final ServiceProxy proxy;

  /** Connects, and learns the current view if a quorum answers. */
  public GroupSurveyor(ClientDirectory client) throws InterruptedException {
    proxy = ServiceProxy.builder(client).build();
    try {
      new GroupManager(client.cluster(), proxy, List.of()).refresh(VIEW_SECONDS);
    } catch (TimeoutException ignored) {
      // The survey shows who is missing from the newest view that is known.
    } catch (InterruptedException e) {
      proxy.close();
      throw e;
    }
  }

  /** The newest view that the group has certified to this client. */
  public View view() {
    return proxy.view();
  }

  /** Waits a few seconds for replicas that are silent. */
  public GroupSurvey survey() {
    View view = view();
    Map<Integer, CompletableFuture<Optional<ObjectNode>>> answers = new TreeMap<>();
    view.everybody().forEach(each -> answers.put(each.replica(), status(each.replica(), view)));
    SortedMap<Integer, ObjectNode> statuses = new TreeMap<>();
    answers.forEach((id, answer) -> answer.join().ifPresent(status -> statuses.put(id, status)));
    return new GroupSurvey(view, statuses);
  }

  /** One replica's own word. Empty if it is silent for a few seconds. */
  public CompletableFuture<Optional<ObjectNode>> status(int id, View view) {
    return ask(id, StatusQuery.QUESTION)
        .handle((answer, failure) ->
            failure == null ? RemoteStatus.read(id, view, answer) : Optional.empty());
  }

  private CompletableFuture<byte[]> ask(int id, Bytes question) {
    return proxy.askOne(id, question.array()).orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    proxy.close();
  }
}
