package dev.lockstep.fabric.consortium;

import dev.lockstep.config.Contact;
import dev.lockstep.fabric.consortium.Directory.Node;
import dev.lockstep.fabric.consortium.Directory.Role;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.View;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * A restore continues in the newest view, but with the backup's directory. This brings the
 * directory's nodes forward to that view. Deterministic.
 */
@NullMarked
final class RestoredNodes {
  private RestoredNodes() {}

  /**
   * The nodes after the restore. A learner that the backup does not know is left out, so that its
   * addition can be approved again together with the node that it replaces.
   */
  static SortedMap<Integer, Node> of(SortedMap<Integer, Node> backup, View view) {
    SortedMap<Integer, Node> nodes = new TreeMap<>(backup);
    nodes.replaceAll((id, node) -> view.anyOrNull(id) == null ? node.with(Role.RETIRED) : node);
    for (View.Member member : view.members()) {
      Node known = nodes.get(member.replica());
      if (known == null) {
        // It registers its certificates by itself.
        Bytes key = Contact.decode(member).signingKey().raw();
        nodes.put(
            member.replica(), new Node(member.withWeight(1), key, Role.MEMBER, 0, null, null));
      } else if (known.role() == Role.JOINING || known.role() == Role.READY) {
        nodes.put(known.id(), known.with(Role.MEMBER));
      }
    }
    if (!nodes.equals(backup)) {
      // The change that was in progress has ended, and a node that is still here has not left.
      nodes.replaceAll((id, node) -> node.role() == Role.LEAVING ? node.with(Role.MEMBER) : node);
    }
    return nodes;
  }
}
