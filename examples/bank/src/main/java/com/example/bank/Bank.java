package com.example.bank;

import dev.lockstep.api.ClientIdentity;
import dev.lockstep.typed.Read;
import dev.lockstep.typed.Since;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Accounts that belong to clients. All amounts are cents. Version 2 adds overdrafts. */
public interface Bank {
  /** The name of the log of {@link Movement}s, which only the administrator may read. */
  String MOVEMENTS = "movements";

  /** The balance may fall to minus the overdraft. */
  record Account(String name, ClientIdentity owner, long balance, @Since(2) long overdraft) {
    Account withBalance(long changed) {
      return new Account(name, owner, changed, overdraft);
    }

    Account withOverdraft(long changed) {
      return new Account(name, owner, balance, changed);
    }
  }

  /** A change of balances. */
  sealed interface Movement {}

  /** Money came into the bank. */
  record Deposit(String account, long amount) implements Movement {}

  /** Money went from one account to another. */
  record Transfer(UUID id, String from, String to, long amount) implements Movement {}

  /** One item of {@link #payAll}. */
  record Payment(String to, long amount) {}

  /** The payment at this index of the list was not made. */
  record Skipped(int index, String code) {}

  /** Opens an account that belongs to the caller. */
  Account open(String name);

  /** Only for the administrator. */
  Account deposit(String account, long amount);

  /** Only for the owner of {@code from}. */
  Transfer transfer(String from, String to, long amount);

  /** Makes those of up to 100 transfers that are possible, and lists the others. */
  List<Skipped> payAll(String from, List<Payment> payments);

  /** Only for the account's owner and the administrator. */
  @Read
  Account account(String name);

  /** Up to 100 of the caller's accounts, by name. For the next page, pass the last name. */
  @Read
  List<Account> myAccounts(Optional<String> after);

  /** Makes another client the administrator, in place of the caller. */
  void handOver(ClientIdentity successor);

  /** Only for the administrator. */
  @Since(2)
  Account setOverdraft(String account, long overdraft);
}
