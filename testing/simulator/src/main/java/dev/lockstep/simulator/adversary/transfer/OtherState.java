package dev.lockstep.simulator.adversary.transfer;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Manifest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Its checkpoints are those of another state, whose pieces all fit what it says of them; all
 * conspirators vouch for the forgeries of each other.
 */
abstract class OtherState extends Behaviour {
  private static final int KEPT = 4;

  private record Forgery(Manifest manifest, List<Bytes> pieces) {}

  /** By instance. */
  private final Map<Long, Forgery> forgeries = new LinkedHashMap<>();

  OtherState(String name) {
    super(name);
  }

  /** The protocol's part of the forgery, which must follow from the truth and the instance. */
  protected abstract byte[] state(byte[] truth, long instance);

  /** The service's part of the forgery, which must follow from the truth and the instance. */
  protected abstract byte[] content(byte[] truth, long instance, int pieceBytes);

  private Forgery forgeryOrNull(AdversaryContext context, long instance) {
    Manifest truth = context.manifestOrNull(instance);
    if (truth == null) {
      return null;
    }
    if (forgeries.size() > KEPT) {
      forgeries.remove(forgeries.keySet().iterator().next());
    }
    return forgeries.computeIfAbsent(instance, at -> forge(context, truth));
  }

  private Forgery forge(AdversaryContext context, Manifest truth) {
    int pieceBytes = context.pieceBytes();
    int states = truth.statePieces().size();
    long instance = truth.instance();
    byte[] state = state(join(context, instance, 0, states), instance);
    byte[] content = content(join(context, instance, states, truth.size()), instance, pieceBytes);
    List<Bytes> pieces = new ArrayList<>(cut(state, pieceBytes));
    List<Bytes> contentPieces = cut(content, pieceBytes);
    Manifest manifest =
        new Manifest(
            instance, state.length, digests(pieces), content.length, digests(contentPieces));
    pieces.addAll(contentPieces);
    return new Forgery(manifest, pieces);
  }

  private static byte[] join(AdversaryContext context, long instance, int from, int to) {
    byte[] all = new byte[0];
    for (int i = from; i < to; i++) {
      byte[] piece = context.pieceOrNull(instance, i).array();
      int length = all.length;
      all = Arrays.copyOf(all, length + piece.length);
      System.arraycopy(piece, 0, all, length, piece.length);
    }
    return all;
  }

  private static List<Bytes> cut(byte[] whole, int pieceBytes) {
    List<Bytes> pieces = new ArrayList<>();
    for (int from = 0; from < whole.length; from += pieceBytes) {
      int to = Math.min(whole.length, from + pieceBytes);
      pieces.add(new Bytes(Arrays.copyOfRange(whole, from, to)));
    }
    return pieces;
  }

  private static List<Digest> digests(List<Bytes> pieces) {
    return pieces.stream().map(piece -> Digest.hash(piece.array())).toList();
  }

  @Override
  protected final void other(AdversaryContext context, int to, Message.ReplicaMessage message) {
    if (message instanceof Message.Offers m) {
      offer(context, to, m);
    } else if (message instanceof Message.ManifestOf m) {
      Forgery forgery = forgeryOrNull(context, m.manifest().instance());
      context.send(
          to, forgery == null ? m : new Message.ManifestOf(forgery.manifest, m.certificates()));
    } else if (message instanceof Message.Piece m) {
      Forgery forgery = forgeryOrNull(context, m.instance());
      boolean isThere = forgery != null && m.piece() >= 0 && m.piece() < forgery.pieces.size();
      context.send(
          to,
          isThere ? new Message.Piece(m.instance(), m.piece(), forgery.pieces.get(m.piece())) : m);
    } else {
      context.send(to, message);
    }
  }

  private void offer(AdversaryContext context, int to, Message.Offers m) {
    TreeMap<Long, Message.Offer> shared = context.conspiracy().forgeries;
    for (Message.Offer offer : m.offers()) {
      Forgery forgery = forgeryOrNull(context, offer.instance());
      if (forgery != null) {
        shared.putIfAbsent(
            offer.instance(),
            new Message.Offer(offer.instance(), forgery.manifest.hash(), forgery.manifest.bytes()));
      }
    }
    while (shared.size() > 8) {
      shared.pollFirstEntry();
    }
    context.send(
        to, new Message.Offers(List.copyOf(shared.values()), m.first(), m.lastDelivered()));
  }
}
