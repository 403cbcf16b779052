package dev.lockstep.launch;

import dev.lockstep.config.Authorities;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Contact;
import dev.lockstep.config.Hosts;
import dev.lockstep.config.Organisations;
import dev.lockstep.config.Owner;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A replica that is to join with keys that its owner made on another machine. */
@NullMarked
public final class Newcomer {
  private final GroupSession group;
  private final ClusterConfig.Member replica;

  /**
   * Reads the replica's public file, and tells the session its owner's manager key.
   *
   * @throws IOException with one sentence if the file does not fit the group
   */
  public Newcomer(GroupSession group, Path publicFile) throws IOException {
    this.group = group;
    List<Owner> owners = Owner.read(publicFile);
    if (owners.size() != 1) {
      throw new IOException(publicFile + " must describe one replica, not " + owners.size());
    }
    replica = owners.get(0).replica();
    View view = group.manager().view();
    View.Member known = view.anyOrNull(id());
    if (group.wasRemoved(id())
        || (known != null && !group.contact(known).signingKey().equals(replica.signingKey()))) {
      throw new IOException(
          "%s names replica %d, but that id is or was another replica's; run 'lockstep replica-keygen' with a new one"
              .formatted(publicFile, id()));
    }
    if (known == null && !Owner.keysOf(view).isEmpty()) {
      requireOwnName(owners.get(0), publicFile);
    }
    group.introduce(owners.get(0));
    Bytes managerKey = owners.get(0).managerKey();
    if (managerKey != null) {
      group.nameOwner(id(), managerKey);
    } else if (!Owner.keysOf(view).isEmpty()) {
      throw new IOException(publicFile + " has no manager-key, but the owners manage this group");
    }
    try {
      Hosts.parse(replica.host());
      if (known == null) {
        group.withAddressesOfView().withJoined(replica); // refuses ports and keys that are taken
      }
    } catch (IllegalArgumentException e) {
      throw new IOException(publicFile + ": " + e.getMessage(), e);
    }
  }

  /** Its authority would certify the clients of the organisation that it names. */
  private void requireOwnName(Owner owner, Path publicFile) throws IOException {
    View view = group.manager().view();
    if (view.access().flatMap(access -> access.organisation(owner.name())).isEmpty()) {
      return;
    }
    for (Path folder : Authorities.folders(group.directory().path())) {
      if (Organisations.of(view, Authorities.certificate(folder))
          .filter(own -> own.name().equals(owner.name()))
          .isPresent()) {
        return;
      }
    }
    throw new IOException(
        "%s names the organisation %s, which the group has already; only its own folder can add a replica to it"
            .formatted(publicFile, owner.name()));
  }

  public int id() {
    return replica.id();
  }

  /**
   * Makes it a learner, or proposes that.
   *
   * @param next the command that follows once it runs
   * @return false if it was in the view already
   */
  public boolean admit(String next) throws IOException, InterruptedException {
    if (group.manager().view().anyOrNull(id()) != null) {
      return false;
    }
    group.change(now -> now.withLearner(Contact.toView(replica)));
    group.saveReplicas();
    group.say(
        "%s the owner of replica %d copies cluster.yaml and views from %s, and starts it. Then run '%s'%s.",
        group.isProposing() ? "Once that is carried out," : "Now",
        id(),
        group.isProposing() ? "the folder that did so" : group.directory().path(),
        next,
        group.isProposing() ? " with --propose" : "");
    return true;
  }
}
