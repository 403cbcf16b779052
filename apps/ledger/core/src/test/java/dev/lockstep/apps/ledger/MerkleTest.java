package dev.lockstep.apps.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.protocol.bytes.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MerkleTest {
  private static byte[] bytes(JsonNode base64) {
    return Base64.getDecoder().decode(base64.asText());
  }

  private static List<byte[]> proof(JsonNode vector) {
    List<byte[]> hashes = new ArrayList<>();
    vector.path("proof").forEach(hash -> hashes.add(bytes(hash)));
    return hashes;
  }

  /** The test data of github.com/transparency-dev/merkle, joined into one file. */
  @Test
  void thePublicVectorsGetTheirVerdicts() throws IOException {
    String file = System.getProperty("rfc6962.vectors");
    assumeTrue(file != null, "-Drfc6962.vectors=FILE names the public vectors");
    JsonNode all = new ObjectMapper().readTree(Path.of(file).toFile());
    assertThat(all.path("inclusion").size() + all.path("consistency").size()).isEqualTo(196);
    for (JsonNode v : all.path("inclusion")) {
      long index = v.path("leafIdx").asLong();
      long size = v.path("treeSize").asLong();
      assertThat(
              Merkle.isIncluded(
                  index, size, bytes(v.path("leafHash")), proof(v), bytes(v.path("root"))))
          .as(v.path("file").asText())
          .isNotEqualTo(v.path("wantErr").asBoolean());
    }
    for (JsonNode v : all.path("consistency")) {
      long old = v.path("size1").asLong();
      long size = v.path("size2").asLong();
      assertThat(
              Merkle.isConsistent(
                  old, size, proof(v), bytes(v.path("root1")), bytes(v.path("root2"))))
          .as(v.path("file").asText())
          .isNotEqualTo(v.path("wantErr").asBoolean());
    }
  }

  private static byte[] entry(long index) {
    return ByteBuffer.allocate(Entry.BYTES).putLong(index).array();
  }

  /** Straight from the definition in RFC 6962. */
  private static byte[] root(long from, long count) {
    if (count == 1) {
      return Merkle.leaf(entry(from), 0, Entry.BYTES);
    }
    long left = Long.highestOneBit(count - 1);
    return Merkle.node(root(from, left), root(from + left, count - left));
  }

  @Test
  void tilesGiveTheRootsAndProofsOfTheDefinition() {
    int size = 65_536 + 300;
    Frontier frontier = new Frontier();
    Map<Bytes, Tile> full = new HashMap<>();
    for (int i = 0; i < size; i++) {
      frontier.append(entry(i), tile -> full.put(new Bytes(tile.root()), tile));
    }
    Tree tree = new Tree(frontier, (level, index, root) -> full.get(new Bytes(root)));
    byte[] root = root(0, size);
    assertThat(frontier.root()).isEqualTo(root);
    for (int old :
        new int[] {1, 2, 3, 255, 256, 257, 511, 512, 1000, 65_535, 65_536, 65_537, size}) {
      byte[] oldRoot = old <= 1000 ? root(0, old) : tree.root(old);
      assertThat(new Frontier(old, tree.frontierAt(old)).root()).isEqualTo(oldRoot);
      assertThat(Merkle.isConsistent(old, size, tree.consistencyProof(old), oldRoot, root))
          .isTrue();
      assertThat(Merkle.isConsistent(old, size, tree.consistencyProof(old), root(1, 1), root))
          .isFalse();
      List<byte[]> path = tree.inclusionProof(old - 1);
      assertThat(Merkle.isIncluded(old - 1, size, root(old - 1, 1), path, root)).isTrue();
      assertThat(Merkle.isIncluded(old - 1, size, root(old, 1), path, root)).isFalse();
    }
  }
}
