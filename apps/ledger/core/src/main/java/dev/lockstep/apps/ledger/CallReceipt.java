package dev.lockstep.apps.ledger;

import dev.lockstep.api.Enrolment;
import dev.lockstep.config.Trust;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.protocol.bytes.Bytes;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Proves offline what a typed call was and what came of it, or that an event happened. Its text
 * says that in words, and then has the exact bytes and the {@link Receipt}s of the entries.
 */
@NullMarked
public final class CallReceipt {
  private static final String FORMAT = "lockstep-receipt@v1";
  private static final Pattern PARTS =
      Pattern.compile("command (\\S+)\nreply (\\S+)\n(?:enrolment (\\S+)\n)?");

  /** The entry that names the caller, and its command. */
  record Caller(Receipt receipt, Bytes enrolment) {}

  final Receipt call;
  final @Nullable Caller caller;
  private final byte[] command;
  private final byte[] reply;
  private final CallStatement statement;

  CallReceipt(Receipt call, byte[] command, byte[] reply, @Nullable Caller caller) {
    this.call = call;
    this.command = command;
    this.reply = reply;
    this.caller = caller;
    statement = new CallStatement(command, reply);
  }

  /** Whether a text is meant to be one, and not a plain {@link Receipt}. */
  public static boolean isOne(String text) {
    return text.lines().map(String::trim).anyMatch(FORMAT::equals);
  }

  /**
   * Reads what {@link #toString} writes, with any line ends and indentation. The result proves
   * nothing until it is verified.
   *
   * @throws VerificationException if it is malformed, or its words differ from its bytes
   */
  public static CallReceipt parse(String text) {
    String plain =
        (text.startsWith("\ufeff") ? text.substring(1) : text)
            .trim()
            .lines()
            .map(String::trim)
            .collect(Collectors.joining("\n", "", "\n"));
    String[] halves = plain.split("\n" + FORMAT + "\n", 2);
    String[] parts =
        halves[halves.length - 1].split("(?m)^(?=" + Pattern.quote(Receipt.FIRST_LINE) + ")", 4);
    Matcher bytes = PARTS.matcher(parts[0]);
    if (halves.length < 2 || !bytes.matches() || parts.length != (bytes.group(3) == null ? 2 : 3)) {
      throw new VerificationException(
          "it does not have the parts of " + FORMAT + "; its lines must not be wrapped");
    }
    CallReceipt read =
        new CallReceipt(
            Receipt.parse(parts[1]),
            SignedNote.base64(bytes.group(1)),
            SignedNote.base64(bytes.group(2)),
            parts.length == 2
                ? null
                : new Caller(
                    Receipt.parse(parts[2]), new Bytes(SignedNote.base64(bytes.group(3)))));
    if (!read.words().equals(halves[0])) {
      throw new VerificationException("its words are not those that follow from its proof");
    }
    return read;
  }

  /**
   * Checks that the group has signed all that it says. Then ask {@link #isRefused}.
   *
   * @throws VerificationException with the reason if it is not valid
   */
  public CallReceipt verify(Trust trust) {
    Entry proven = call.verify(trust);
    if (!proven.isCall(command, reply)) {
      throw new VerificationException("its entry is not for this command and this reply");
    }
    if (caller != null) {
      Entry named = caller.receipt.verify(trust);
      if (!isEnrolmentOf(proven, named)
          || named.isBlinded()
          || !Arrays.equals(named.commandHash().array(), Merkle.sha256(caller.enrolment.array()))) {
        throw new VerificationException("its enrolment is not that of its caller");
      }
    }
    return this;
  }

  static boolean isEnrolmentOf(Entry call, Entry other) {
    return other.kind() == Entry.Kind.ENROLMENT
        && other.context().instance() == call.context().instance()
        && other.context().position() == call.context().position();
  }

  /** The same with other signatures. */
  CallReceipt renewed(UnaryOperator<Receipt> renewal) {
    return new CallReceipt(
        renewal.apply(call),
        command,
        reply,
        caller == null ? null : new Caller(renewal.apply(caller.receipt), caller.enrolment));
  }

  /** The position of the call's entry in the ledger. */
  public long index() {
    return call.index();
  }

  /** Whether the service refused the call, which then changed nothing. */
  public boolean isRefused() {
    return statement.isRefused;
  }

  /** The name of the method; {@code :event} for an event. */
  public String method() {
    return statement.method;
  }

  /** The argument as JSON; empty if the method takes none. */
  public String argument() {
    return statement.argument;
  }

  /**
   * As JSON, and empty for a void method. For a refusal it is the code, a space and the message.
   */
  public String result() {
    return statement.result;
  }

  /** The caller's enrolment; {@link Enrolment#NONE} in a group without organisations. */
  public Enrolment caller() {
    return caller == null ? Enrolment.NONE : Enrolments.decode(caller.enrolment.array());
  }

  /** The identity of the caller's client. */
  public UUID client() {
    return call.claimed().context().client();
  }

  /** The group's time of the call. */
  public Instant time() {
    return call.claimed().time();
  }

  /** The lines for people, with which its text begins. */
  public String words() {
    return statement.words(index(), call.claimed(), caller());
  }

  /** The text for a file, to be stored in UTF-8. */
  @Override
  public String toString() {
    Base64.Encoder base64 = Base64.getEncoder();
    return words()
        + "\n"
        + FORMAT
        + "\ncommand "
        + base64.encodeToString(command)
        + "\nreply "
        + base64.encodeToString(reply)
        + "\n"
        + (caller == null
            ? call
            : "enrolment "
                + base64.encodeToString(caller.enrolment.array())
                + "\n"
                + call
                + caller.receipt);
  }
}
