package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SessionMessage;
import org.jspecify.annotations.NullMarked;

/** Receives what the replicas send to a {@link WriteTransaction}, on the network's thread. */
@NullMarked
final class TransactionListener implements SessionLinks.Listener {
  private final Answers answers;
  private final Vouchers vouchers;
  private final Followers followers;

  TransactionListener(Answers answers, Vouchers vouchers, Followers followers) {
    this.answers = answers;
    this.vouchers = vouchers;
    this.followers = followers;
  }

  @Override
  public void onAnswer(int replica, SessionMessage.Answer answer) {
    answers.onAnswer(replica, answer);
  }

  @Override
  public void onVoucher(int replica, SessionMessage.Voucher voucher) {
    vouchers.take(replica, voucher);
  }

  @Override
  public void onConnected(int replica) {
    answers.onConnection(replica, true);
    followers.onConnected();
  }

  @Override
  public void onDisconnected(int replica) {
    answers.onConnection(replica, false);
  }
}
