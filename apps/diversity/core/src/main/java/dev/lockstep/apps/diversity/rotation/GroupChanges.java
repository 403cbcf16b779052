package dev.lockstep.apps.diversity.rotation;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Contact;
import dev.lockstep.config.ViewProposal;
import dev.lockstep.launch.GroupException;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.launch.Joiner;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The three view changes of a rotation. Each is either made, or proposed to the managers. */
@NullMarked
final class GroupChanges {
  private static final int ANSWER_SECONDS = 15;
  private static final int PROGRESS_SECONDS = 5;

  private final GroupSession group;
  private final ClusterDirectory directory;
  private final @Nullable Path proposal;

  /** The proposal is null if changes are made directly. */
  GroupChanges(GroupSession group, ClusterDirectory directory, @Nullable Path proposal) {
    this.group = group;
    this.directory = directory;
    this.proposal = proposal;
    if (proposal != null) {
      group.proposeTo(proposal);
    }
  }

  View view() {
    return group.manager().view();
  }

  void refresh() throws InterruptedException {
    try {
      group.manager().refresh(ANSWER_SECONDS);
    } catch (TimeoutException e) {
      throw new GroupException(String.valueOf(e.getMessage()));
    }
  }

  /** What {@code cluster.yaml} and all views so far say about the replica with this id. */
  List<ClusterConfig.Member> knownAs(int id) {
    return Stream.concat(
            directory.cluster().everybody(),
            group.manager().chain().stream()
                .flatMap(each -> each.view().everybody())
                .map(group::contact))
        .filter(replica -> replica.id() == id)
        .toList();
  }

  /** An id that no replica of the group has had. */
  int unusedId() {
    int id =
        Stream.concat(
                    directory.cluster().everybody().map(ClusterConfig.Member::id),
                    group.manager().chain().stream()
                        .flatMap(each -> each.view().everybody())
                        .map(View.Member::replica))
                .reduce(-1, Math::max)
            + 1;
    while (Files.exists(directory.replica(id))) {
      id++;
    }
    return id;
  }

  /** Refuses early if the first change could be neither made nor proposed. */
  void requirePossible() throws IOException {
    group.requireManagerKey();
    isAwaitingApproval(change -> false);
  }

  /** Refuses to go on unless all members answer. The one that leaves may be down. */
  void requireAnswers(int leaving) throws InterruptedException {
    List<Integer> needed = new ArrayList<>(GroupSession.ids(view().members()));
    needed.remove(Integer.valueOf(leaving));
    needed.removeAll(group.manager().answering(up -> up.containsAll(needed), ANSWER_SECONDS));
    if (!needed.isEmpty()) {
      throw new GroupException(
          "replica %d keeps running, because replicas %s do not answer. Run rotate again when they do"
              .formatted(leaving, needed));
    }
  }

  /** Returns whether the replica is a learner now. */
  boolean admit(ClusterConfig.Member replica) throws IOException, InterruptedException {
    int id = replica.id();
    if (view().anyOrNull(id) == null && !isAwaitingApproval(change -> has(change.learners(), id))) {
      group.change(now -> now.withLearner(Contact.toView(replica)));
    }
    return view().anyOrNull(id) != null;
  }

  /** Returns whether the learner got the state in time. */
  boolean awaitState(int id, int seconds) throws InterruptedException {
    for (int waited = 0; waited < seconds; waited += PROGRESS_SECONDS) {
      try {
        group.manager().awaitReady(id, Math.min(PROGRESS_SECONDS, seconds - waited));
        return true;
      } catch (TimeoutException e) {
        group.say("Replica %d: waiting for it to catch up", id);
      }
    }
    return false;
  }

  boolean isSwapProposed(int fresh) throws IOException {
    return isAwaitingApproval(change -> has(change.members(), fresh));
  }

  /** Gives the learner the old member's vote. Returns whether that has happened. */
  boolean swap(int old, int fresh) throws IOException, InterruptedException {
    new Joiner(group, fresh).takePlaceOf(old);
    return view().contains(fresh);
  }

  /** Returns whether the learner is out of the group now. */
  boolean dismiss(int id) throws IOException, InterruptedException {
    if (view().anyOrNull(id) == null && proposal != null && Files.exists(proposal)) {
      ViewChange change = ViewProposal.read(proposal, directory.cluster()).change();
      if (change.base() == view().id() && has(change.learners(), id)) {
        Files.delete(proposal);
        group.say("%s is deleted. Do not submit a copy of it.", proposal);
      }
    }
    if (view().anyOrNull(id) != null
        && !isAwaitingApproval(
            change -> !has(change.learners(), id) && !has(change.members(), id))) {
      group.change(now -> now.without(id));
    }
    return view().anyOrNull(id) == null;
  }

  /** Updates {@code cluster.yaml} and {@code views}, which a new replica needs. */
  void saveFiles() throws IOException {
    directory.views().update(group.manager().chain());
    ClusterConfig current;
    try {
      current = group.withAddressesOfView();
    } catch (IllegalArgumentException e) {
      throw new GroupException(directory.clusterFile() + " is not updated: " + e.getMessage());
    }
    if (!current.equals(directory.cluster())) {
      directory.with(current);
    }
  }

  private static boolean has(List<View.Member> replicas, int id) {
    return GroupSession.ids(replicas).contains(id);
  }

  /**
   * Whether the proposal file holds the wanted change already. A proposal for an earlier view is
   * void, and is deleted to make room. Any other file is left alone.
   */
  private boolean isAwaitingApproval(Predicate<ViewChange> isWanted) throws IOException {
    if (proposal == null) {
      return false;
    } else if (!Files.isDirectory(proposal.toAbsolutePath().resolveSibling("."))) {
      throw new IOException("the folder of " + proposal + " does not exist");
    } else if (!Files.exists(proposal)) {
      return false;
    }
    ViewChange change = ViewProposal.read(proposal, directory.cluster()).change();
    if (change.base() < view().id()) {
      group.say(
          "The proposal in %s is void, because view %d has ended. It is deleted.",
          proposal, change.base());
      Files.delete(proposal);
      return false;
    } else if (!isWanted.test(change)) {
      throw new IOException(proposal + " proposes another change; choose a new file");
    }
    group.say("%s still waits for the managers' approval and submission.", proposal);
    return true;
  }
}
