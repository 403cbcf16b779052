package dev.lockstep.apps.secret;

import dev.lockstep.apps.secret.SecretException.Reason;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.crypto.Hpke;
import dev.lockstep.protocol.view.View;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Asks the members for their shares after a recorded read, and checks each. */
@NullMarked
record ShareCollector(
    ServiceProxy proxy,
    Duration patience,
    Predicate<SecretInfo> stillReadable,
    Runnable recordAgain) {
  Map<Integer, byte[]> collect(SecretInfo info, Envelope envelope, Binding binding, Hpke oneTime) {
    View view = proxy.view();
    List<Integer> holders =
        view.members().stream()
            .map(View.Member::replica)
            .filter(envelope.holders()::contains)
            .toList();
    if (holders.size() < envelope.threshold()) {
      throw new SecretException(info.name(), Reason.TOO_FEW_SHARES);
    }
    byte[] query = ShareQueries.shareQuery(info.name(), info.version(), oneTime.publicKey());
    try (MemberPoll poll =
        new MemberPoll(
            proxy,
            holders,
            query,
            (member, answer) ->
                Arrays.equals(answer, ShareQueries.UNREADABLE)
                    ? Optional.of(answer)
                    : oneTime
                        .open(binding.released(member), answer)
                        .filter(share ->
                            Sharing.matches(envelope.slotOf(member).orElseThrow(), share)))) {
      long deadline = System.nanoTime() + patience.toNanos();
      while (true) {
        SortedMap<Integer, byte[]> answers =
            poll.await(
                all -> all.size() == holders.size() || good(all).size() >= envelope.threshold(),
                Duration.ofSeconds(1));
        if (good(answers).size() >= envelope.threshold()) {
          return good(answers);
        } else if (answers.size() == holders.size()
            || System.nanoTime() - deadline > 0
            || Thread.currentThread().isInterrupted()) {
          boolean isBlamed = answers.size() - good(answers).size() > view.faults();
          throw new SecretException(
              info.name(), isBlamed ? Reason.WRITER_AT_FAULT : Reason.TOO_FEW_SHARES);
        } else if (!stillReadable.test(info)) {
          throw new SecretException(info.name(), Reason.CHANGED);
        } else if (holders.size() - answers.size() > view.faults()) {
          // A correct member is silent, so later reads of this client may have displaced the key.
          recordAgain.run();
        }
      }
    }
  }

  private static Map<Integer, byte[]> good(SortedMap<Integer, byte[]> answers) {
    Map<Integer, byte[]> shares = new TreeMap<>(answers);
    shares.values().removeIf(answer -> answer.length != Envelope.SHARE_BYTES);
    return shares;
  }
}
