package dev.lockstep.apps.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.Enrolment;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.typed.LoadStep;
import dev.lockstep.typed.TypedCalls;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** What a {@link CallReceipt} says. A verifier compares these words, so they must never change. */
@NullMarked
final class CallStatement {
  /** Characters that could end a line, hide text or reverse it. */
  private static final Pattern UNSAFE =
      Pattern.compile(
          "[\\x00-\\x1f\\x7f-\\x9f\\u061c\\u200b-\\u200f\\u2028-\\u202e\\u2060-\\u2069\\ufeff]");

  final String method;
  final String argument;
  final boolean isRefused;
  final String result;

  /** Throws {@link VerificationException} unless a typed service has replied. */
  CallStatement(byte[] command, byte[] reply) {
    String[] call =
        new String(TypedCalls.normalForm(LoadStep.callIn(command)), UTF_8).split(" ", 2);
    String[] answer = new String(reply, UTF_8).split(" ", 2);
    isRefused = answer[0].equals("refused");
    if (answer.length < 2 || !(isRefused || answer[0].equals("ok"))) {
      throw new VerificationException("its reply is not that of a typed service");
    }
    method = call[0];
    argument = call.length < 2 ? "" : call[1];
    result = answer[1];
  }

  String words(long index, Entry entry, Enrolment caller) {
    boolean isEvent = !isRefused && method.equals(TypedCalls.EVENT);
    UUID id = entry.context().client();
    String client =
        "client c"
            + Long.toHexString(id.getMostSignificantBits())
            + "-"
            + Long.toHexString(id.getLeastSignificantBits());
    String who =
        (caller.organisation().isEmpty()
                ? client
                : (caller.name() + " of " + caller.organisation() + ", " + client).trim())
            + (caller.user().isEmpty() ? "" : ", for the user " + caller.user());
    return (isEvent
            ? line("Event", argument)
                + line("Content", result)
                + line("Fetched by", who)
                + line("Fetched at", entry.time())
            : (isRefused
                    ? line("REFUSED", result) + line("Method", method)
                    : line("Executed", method))
                + line("Argument", argument)
                + line("Result", isRefused ? "" : result)
                + line("Caller", who)
                + line("Time", entry.time()))
        + line("Entry", index);
  }

  private static String line(String label, Object value) {
    String text =
        UNSAFE
            .matcher(value.toString())
            .replaceAll(found -> "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0)))
            .trim();
    return text.isEmpty() ? "" : label + ": " + text + "\n";
  }
}
