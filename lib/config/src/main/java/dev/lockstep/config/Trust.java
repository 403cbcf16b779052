package dev.lockstep.config;

import dev.lockstep.crypto.ClusterVerifier;
import dev.lockstep.crypto.NoteKey;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.crypto.SigningPublicKey;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What a verifier knows about a group: its first view, and the certified views that followed. It
 * verifies the group's attestations without I/O, so a service of another group may use it too.
 * Immutable.
 */
@NullMarked
public final class Trust {
  private static final int VERSION = 1;
  private static final int MAX_ITEMS = 1 << 16;

  private final Domains domains;
  private final View first;
  private final SortedMap<Integer, SigningPublicKey> founders;
  private final List<CertifiedView> chain;

  /** The keys of the replicas of all views. */
  private final Map<Integer, SigningPublicKey> known = new HashMap<>();

  /** The members of {@link #view}. */
  private final List<NoteKey> keys;

  private final View view;

  private Trust(
      Domains domains,
      View first,
      SortedMap<Integer, SigningPublicKey> founders,
      List<CertifiedView> candidates,
      int wantedView) {
    if (!first.byzantine()) {
      throw new VerificationException("a crash-only group signs nothing");
    }
    this.domains = domains;
    this.first = first;
    this.founders = founders;
    known.putAll(founders);
    ClusterVerifier verifier = new ClusterVerifier(domains.founding(), founders, List.of());
    Consumer<View> addKeys =
        proven ->
            proven
                .everybody()
                .flatMap(each -> Contact.of(each, (ClusterConfig.Member) null).stream())
                .forEach(member -> {
                  known.putIfAbsent(member.id(), member.signingKey());
                  verifier.add(member.id(), member.signingKey());
                });
    chain = new ProvenViews(first, domains, verifier, addKeys).extend(candidates).chain();
    int position = Math.min(wantedView, chain.size());
    view = position == 0 ? first : chain.get(position - 1).view();
    keys =
        view.members().stream()
            .map(View.Member::replica)
            .filter(known::containsKey)
            .map(id -> NoteKey.ofReplica(domains.now(), id, Objects.requireNonNull(known.get(id))))
            .toList();
  }

  /**
   * Trusts a configuration, and those views of the chain that follow from it.
   *
   * @throws VerificationException for a crash-only group
   */
  public static Trust of(ClusterConfig cluster, List<CertifiedView> chain) {
    SortedMap<Integer, SigningPublicKey> founders = new TreeMap<>();
    cluster.members().forEach(member -> founders.put(member.id(), member.signingKey()));
    return new Trust(cluster.domains(), cluster.view(), founders, chain, Integer.MAX_VALUE);
  }

  /**
   * Adds the views of the other one that follow from these. The other one need not be trusted, and
   * an older one changes nothing.
   *
   * @throws VerificationException if it is of another group or generation
   */
  public Trust updatedBy(Trust other) {
    if (!other.prefix().equals(prefix())) {
      throw new VerificationException(
          "it belongs to another group, or the group was restored from a backup in between");
    }
    List<CertifiedView> all = new ArrayList<>(chain);
    other.chain.stream().skip(chain.size()).forEach(all::add);
    return new Trust(domains, first, founders, all, Integer.MAX_VALUE);
  }

  /**
   * Accepts the members of an earlier view instead. That is weaker: the keys of removed replicas
   * may have been stolen since.
   *
   * @throws VerificationException if there is no such view
   */
  public Trust atView(int id) {
    if (id < 0 || id > chain.size()) {
      throw new VerificationException(
          "there is no view " + id + "; the known views are 0 to " + chain.size());
    }
    return new Trust(domains, first, founders, chain, id);
  }

  /** The view whose members count: the newest known one, unless {@link #atView} chose another. */
  public View view() {
    return view;
  }

  /** The known view that orders an instance. */
  public View viewAt(long instance) {
    for (int i = chain.size() - 1; i >= 0; i--) {
      if (chain.get(i).view().firstInstance() <= instance) {
        return chain.get(i).view();
      }
    }
    return first;
  }

  /** The group's generations. */
  public Domains domains() {
    return domains;
  }

  /**
   * Names the group's first members, managers and their keys, as 32 hex digits. The origin does
   * not: anybody can give a group the id of another.
   */
  public String fingerprint() {
    Encoder out =
        new Encoder()
            .label("LOCKSTEP-FOUNDERS")
            .digest(domains.founding())
            .i32(first.faults())
            .i32(founders.size());
    founders.forEach((id, key) -> out.i32(id).bytes(key.raw()));
    first.managers().keys().forEach(out::bytes);
    return HexFormat.of().toHexDigits(out.hash().a()) + HexFormat.of().toHexDigits(out.hash().b());
  }

  /** If the note is of a generation from which this one was restored, the backup's instance. */
  public OptionalLong cutOf(SignedNote note) {
    List<Domains.Restored> restored = domains.restored();
    return IntStream.range(0, restored.size())
        .filter(count ->
            note.text()
                .startsWith(
                    NoteKey.prefix(
                        new Domains(domains.founding(), restored.subList(0, count)).now())))
        .mapToLong(count -> restored.get(count).after())
        .findFirst();
  }

  /**
   * The newest known view of which enough members have signed the note. Unless that is {@link
   * #view}, this proves little: the keys of removed replicas may have been stolen.
   */
  public OptionalInt signingView(SignedNote note) {
    Set<Integer> signers = new HashSet<>();
    known.forEach((id, signingKey) -> {
      NoteKey key = NoteKey.ofReplica(domains.now(), id, signingKey);
      if (note.signatures().stream()
          .filter(key::isNamedBy)
          .anyMatch(line -> key.verifies(note.text(), line))) {
        signers.add(id);
      }
    });
    return Stream.concat(Stream.of(first), chain.stream().map(CertifiedView::view))
        .filter(each ->
            signers.stream().filter(each::contains).count()
                >= new QuorumSystem(each, QuorumRule.STANDARD).oneCorrect())
        .mapToInt(View::id)
        .max();
  }

  /** How many members must sign: f+1, whatever their weights are. */
  public int threshold() {
    return new QuorumSystem(view, QuorumRule.STANDARD).oneCorrect();
  }

  /** The start of the first line of the group's notes. */
  public String prefix() {
    return NoteKey.prefix(domains.now());
  }

  /**
   * Checks that enough distinct members signed a note on this topic. Signatures of other keys are
   * ignored, and a wrong signature of a member refuses the whole note.
   *
   * @return the lines that the service stated
   * @throws VerificationException with the reason
   */
  public List<String> verify(SignedNote note, String topic) {
    List<String> lines = note.lines();
    if (!lines.get(0).startsWith(prefix())) {
      throw new VerificationException(
          "the note is from another group, or from another generation of a restored one");
    }
    if (!lines.get(0).equals(prefix() + topic)) {
      throw new VerificationException("the topic of the note is not " + topic);
    }
    int signers = 0;
    for (NoteKey key : keys) {
      List<SignedNote.Signature> own = note.signatures().stream().filter(key::isNamedBy).toList();
      if (!own.stream().allMatch(line -> key.verifies(note.text(), line))) {
        throw new VerificationException("the signature of " + own.get(0).name() + " is wrong");
      }
      signers += own.isEmpty() ? 0 : 1;
    }
    if (signers < threshold()) {
      throw new VerificationException(
          ("the note needs the signatures of %d members of view %d and has %d; if members have"
                  + " changed, update the trust file and ask the group to sign again")
              .formatted(threshold(), view.id(), signers));
    }
    return lines.subList(1, lines.size());
  }

  /** All that is known, for {@link #decode}. */
  public byte[] encode() {
    Encoder out = new Encoder(1024).u8(VERSION).digest(domains.founding());
    out.i32(domains.restored().size());
    for (Domains.Restored restored : domains.restored()) {
      View installed = restored.view();
      out.i64(restored.after()).digest(restored.id()).flag(installed != null);
      if (installed != null) {
        installed.encodeTo(out);
      }
    }
    first.encodeTo(out);
    founders.values().forEach(key -> out.bytes(key.raw()));
    out.i32(chain.size());
    chain.forEach(each -> each.encodeTo(out));
    return out.toByteArray();
  }

  /**
   * Reads what {@link #encode} wrote, and checks its chain of views.
   *
   * @throws VerificationException if it is damaged
   */
  public static Trust decode(byte[] bytes) {
    try {
      Decoder in = new Decoder(bytes, CodecLimits.DEFAULTS);
      if (in.u8() != VERSION) {
        throw in.refuse("unknown version");
      }
      Domains domains =
          new Domains(in.digest(), in.list(MAX_ITEMS, Digest.BYTES, "restores", Trust::restored));
      View first = View.decode(in);
      SortedMap<Integer, SigningPublicKey> founders = new TreeMap<>();
      for (View.Member member : first.members()) {
        founders.put(
            member.replica(), new SigningPublicKey(in.bytes(SigningPublicKey.BYTES, "key")));
      }
      List<CertifiedView> chain =
          in.list(MAX_ITEMS, CertifiedView.LEAST_BYTES, "views", CertifiedView::decode);
      in.end();
      Trust trust = new Trust(domains, first, founders, chain, Integer.MAX_VALUE);
      if (trust.chain.size() != chain.size()) {
        throw in.refuse("a view is not certified");
      }
      return trust;
    } catch (DecodeException | IllegalArgumentException e) {
      throw new VerificationException("the chain of views is damaged (" + e.getMessage() + ")");
    }
  }

  private static Domains.Restored restored(Decoder in) throws DecodeException {
    return new Domains.Restored(in.i64(), in.digest(), in.flag() ? View.decode(in) : null);
  }

  /**
   * Writes or replaces a trust file.
   *
   * @throws IOException also if the chain of views exceeds the file's limit of 1 MiB
   */
  public void write(Path file) throws IOException {
    String text =
        """
        # Verifies what a Lockstep group signs. Public.
        # Written by 'lockstep trust'.
        prefix: "%s"
        view: %d
        threshold: %d
        keys:
        %sproof: "%s"
        """
            .formatted(
                prefix(),
                view.id(),
                threshold(),
                keys.stream()
                    .map(key -> "  - key: \"" + key + "\"\n")
                    .collect(Collectors.joining()),
                Base64.getEncoder().encodeToString(encode()));
    if (text.length() > YamlDocument.MAX_BYTES) {
      throw new ConfigException("the group has had too many views for a trust file of 1 MiB");
    }
    DurableFile.write(file, text);
  }

  /**
   * Reads a trust file. What it says for other verifiers must follow from its proof.
   *
   * @throws IOException with one sentence that names the file and what is wrong
   */
  public static Trust read(Path file) throws IOException {
    if (!Section.isKeyOf(file, "proof")) {
      throw new ConfigException(file + " is not a trust file; 'lockstep trust' writes one");
    }
    Section top = Section.read(file);
    try {
      Trust trust = decode(SignedNote.base64(top.unwrapped("proof")));
      List<String> listed = new ArrayList<>();
      for (Section each : top.sections("keys")) {
        listed.add(each.unwrapped("key"));
        each.end();
      }
      if (!top.unwrapped("prefix").equals(trust.prefix())
          || top.integer("view") != trust.view.id()
          || top.integer("threshold") != trust.threshold()
          || !listed.equals(trust.keys.stream().map(NoteKey::toString).toList())) {
        throw new VerificationException(
            "its prefix, view, threshold or keys differ from its proof");
      }
      top.end();
      return trust;
    } catch (VerificationException e) {
      throw new ConfigException(file + " is not a valid trust file: " + e.getMessage(), e);
    }
  }
}
