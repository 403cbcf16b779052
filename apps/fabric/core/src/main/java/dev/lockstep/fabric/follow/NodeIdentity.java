package dev.lockstep.fabric.follow;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.crypto.Ecdsa;
import dev.lockstep.fabric.msp.SigningIdentity;
import java.security.PublicKey;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Who signs the blocks of a node.
 *
 * @param keys by the {@code SerializedIdentity} that its signatures name: one, and those of before
 *     with which old blocks are signed
 */
public record NodeIdentity(int node, Map<ByteString, PublicKey> keys) {
  /** Prepares the keys: each checks a signature of every block. */
  public NodeIdentity {
    keys = new LinkedHashMap<>(keys);
    keys.replaceAll((identity, key) -> Ecdsa.prepared(key, PublicKey.class));
  }

  /** A node that always signed with the same identity. */
  public static NodeIdentity of(int node, SigningIdentity signer) {
    return new NodeIdentity(node, Map.of(signer.serialized(), signer.certificate().getPublicKey()));
  }
}
