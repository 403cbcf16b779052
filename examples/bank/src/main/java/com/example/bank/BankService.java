package com.example.bank;

import dev.lockstep.api.ClientIdentity;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.typed.EventLog;
import dev.lockstep.typed.RefusedException;
import dev.lockstep.typed.StoredMap;
import dev.lockstep.typed.StoredSlice;
import dev.lockstep.typed.TypedService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The bank as each replica runs it. The parameter {@code administrator} names the first one. */
public final class BankService extends TypedService implements Bank {
  private static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,40}");
  private static final int PAGE = 100;
  private static final long MAX_AMOUNT = 1_000_000_000_000L;
  private static final long STANDARD_OVERDRAFT = 5_000;

  private enum Role {
    ADMINISTRATOR
  }

  /** The owner comes first, so that one owner's accounts are neighbours in the index. */
  private record Owned(ClientIdentity owner, String account) {}

  private final StoredMap<String, Account> accounts = map("accounts", String.class, Account.class);
  private final StoredMap<Owned, Boolean> byOwner = map("by-owner", Owned.class, Boolean.class);
  private final StoredMap<Role, ClientIdentity> roles =
      map("roles", Role.class, ClientIdentity.class);
  private final EventLog<Movement> movements =
      eventLog(MOVEMENTS, Movement.class, 10_000, this::isAdministrator);
  private final ClientIdentity firstAdministrator;

  public BankService(ServiceHost host) {
    this(host, administratorOf(host));
  }

  /** For tests whose clients get their identities after the group's parameters are fixed. */
  public BankService(ServiceHost host, ClientIdentity firstAdministrator) {
    super(host, Bank.class);
    this.firstAdministrator = firstAdministrator;
  }

  private static ClientIdentity administratorOf(ServiceHost host) {
    String identity = host.parameters().get("administrator");
    if (identity == null) {
      throw new IllegalArgumentException(
          "the bank needs 'init --parameter administrator=IDENTITY'");
    }
    return ClientIdentity.parse(identity);
  }

  @Override
  public Account open(String name) {
    require(
        NAME.matcher(name).matches(),
        "invalid-argument",
        "a name has 1 to 40 small letters, digits and dashes");
    require(!accounts.containsKey(name), "conflict", "that account exists");
    // Replicas execute old calls again, so those of version 1 must keep their result.
    long overdraft = serviceVersion() >= 2 ? STANDARD_OVERDRAFT : 0;
    byOwner.put(new Owned(caller(), name), true);
    return save(new Account(name, caller(), 0, overdraft));
  }

  @Override
  public Account deposit(String account, long amount) {
    requireAdministrator();
    requireAmount(amount, 1);
    movements.append(new Deposit(account, amount));
    return credit(account, amount);
  }

  /** A refusal undoes the whole call, so the debit never stays without the credit. */
  @Override
  public Transfer transfer(String from, String to, long amount) {
    Account source = own(from);
    requireAmount(amount, 1);
    require(
        amount <= source.balance() + source.overdraft(),
        "insufficient-funds",
        "the balance is too low");
    save(source.withBalance(source.balance() - amount));
    credit(to, amount);
    Transfer transfer = new Transfer(randomUuid(), from, to, amount);
    movements.append(transfer);
    return transfer;
  }

  /** Unlike a catch block, {@code attempt} undoes the writes of a refused step. */
  @Override
  public List<Skipped> payAll(String from, List<Payment> payments) {
    own(from);
    require(payments.size() <= PAGE, "invalid-argument", "at most " + PAGE + " payments");
    List<Skipped> skipped = new ArrayList<>();
    for (int i = 0; i < payments.size(); i++) {
      Payment payment = payments.get(i);
      Optional<RefusedException> refusal =
          attempt(() -> transfer(from, payment.to(), payment.amount()));
      if (refusal.isPresent()) {
        skipped.add(new Skipped(i, refusal.get().code()));
      }
    }
    return skipped;
  }

  @Override
  public Account account(String name) {
    return isAdministrator(caller()) ? find(name) : own(name);
  }

  @Override
  public List<Account> myAccounts(Optional<String> after) {
    StoredSlice<Owned, Boolean> mine = byOwner.withPrefix(caller());
    Map<Owned, Boolean> page =
        after.isEmpty() ? mine.first(PAGE) : mine.after(new Owned(caller(), after.get()), PAGE);
    return page.keySet().stream().map(key -> find(key.account())).toList();
  }

  @Override
  public void handOver(ClientIdentity successor) {
    requireAdministrator();
    roles.put(Role.ADMINISTRATOR, successor);
  }

  @Override
  public Account setOverdraft(String account, long overdraft) {
    requireAdministrator();
    requireAmount(overdraft, 0);
    return save(find(account).withOverdraft(overdraft));
  }

  /** Gives the accounts of version 1 the standard overdraft. All callers wait meanwhile. */
  @Override
  protected void migrate(int version) {
    if (version == 2) {
      List<Account> page = List.copyOf(accounts.first(PAGE).values());
      while (!page.isEmpty()) {
        page.forEach(account -> save(account.withOverdraft(STANDARD_OVERDRAFT)));
        page = List.copyOf(accounts.after(page.get(page.size() - 1).name(), PAGE).values());
      }
    }
  }

  private Account credit(String name, long amount) {
    Account account = find(name);
    require(account.balance() + amount <= MAX_AMOUNT, "too-much", "the balance would be too high");
    return save(account.withBalance(account.balance() + amount));
  }

  private Account save(Account account) {
    accounts.put(account.name(), account);
    return account;
  }

  private Account find(String name) {
    return accounts
        .get(name)
        .orElseThrow(() -> new RefusedException("not-found", "no such account"));
  }

  private Account own(String name) {
    Account account = find(name);
    require(account.owner().equals(caller()), "forbidden", "that account is not yours");
    return account;
  }

  private boolean isAdministrator(ClientIdentity client) {
    return roles.get(Role.ADMINISTRATOR).orElse(firstAdministrator).equals(client);
  }

  private void requireAdministrator() {
    require(isAdministrator(caller()), "forbidden", "only the administrator may do that");
  }

  private static void requireAmount(long amount, long least) {
    require(
        amount >= least && amount <= MAX_AMOUNT,
        "invalid-argument",
        "the amount must be " + least + " to " + MAX_AMOUNT);
  }
}
