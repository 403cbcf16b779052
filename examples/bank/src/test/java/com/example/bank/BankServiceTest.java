package com.example.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import com.example.bank.Bank.Account;
import com.example.bank.Bank.Deposit;
import com.example.bank.Bank.Movement;
import com.example.bank.Bank.Payment;
import com.example.bank.Bank.Skipped;
import com.example.bank.Bank.Transfer;
import dev.lockstep.api.ClientIdentity;
import dev.lockstep.api.Invoker;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import dev.lockstep.typed.Event;
import dev.lockstep.typed.EventReader;
import dev.lockstep.typed.RefusedException;
import dev.lockstep.typed.TypedClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class BankServiceTest {
  private static final ClientIdentity ADMIN = ClientIdentity.parse("c0-1");
  private static final ClientIdentity ALICE = ClientIdentity.parse("c0-2");
  private static final ClientIdentity BOB = ClientIdentity.parse("c0-3");

  private final TestHost host = new TestHost(Map.of("administrator", ADMIN.toString()));
  private final BankService service = new BankService(host);
  private final TestContexts contexts = new TestContexts();
  private final Bank admin = TypedClient.of(Bank.class, invoker(ADMIN)).service();
  private final Bank alice = TypedClient.of(Bank.class, invoker(ALICE)).service();
  private final Bank bob = TypedClient.of(Bank.class, invoker(BOB)).service();

  @BeforeEach
  void openAccounts() {
    alice.open("alice");
    bob.open("bob");
    admin.deposit("alice", 100);
  }

  @AfterEach
  void closeHost() {
    host.close();
  }

  @Test
  void onlyTheOwnerUsesAnAccount() {
    assertRefused("forbidden", () -> bob.transfer("alice", "bob", 1));
    assertRefused("forbidden", () -> bob.account("alice"));
    assertRefused("conflict", () -> bob.open("alice"));
    assertRefused("invalid-argument", () -> bob.transfer("bob", "alice", -1));
    alice.transfer("alice", "bob", 30);
    assertEquals(70, alice.account("alice").balance());
    assertEquals(30, admin.account("bob").balance());
  }

  @Test
  void theAdministratorHandsOver() {
    assertRefused("forbidden", () -> bob.deposit("bob", 1));
    assertRefused("forbidden", () -> bob.handOver(BOB));
    admin.handOver(BOB);
    assertEquals(1, bob.deposit("bob", 1).balance());
    assertRefused("forbidden", () -> admin.deposit("bob", 1));
  }

  @Test
  void aSkippedPaymentLeavesNoDebit() {
    List<Payment> payments =
        List.of(new Payment("nobody", 60), new Payment("bob", 60), new Payment("bob", 60));
    assertEquals(
        List.of(new Skipped(0, "not-found"), new Skipped(2, "insufficient-funds")),
        alice.payAll("alice", payments));
    assertEquals(40, alice.account("alice").balance());
  }

  @Test
  void theIndexListsTheAccountsOfOneOwner() {
    alice.open("savings");
    assertEquals(List.of("alice", "savings"), names(alice.myAccounts(Optional.empty())));
    assertEquals(List.of("savings"), names(alice.myAccounts(Optional.of("alice"))));
    assertEquals(List.of("bob"), names(bob.myAccounts(Optional.empty())));
  }

  @Test
  void theLogHasTheMovementsThatSucceeded() {
    assertRefused("not-found", () -> admin.deposit("nobody", 5));
    Transfer transfer = alice.transfer("alice", "bob", 30);
    assertEquals(
        List.of(new Event<>(1, new Deposit("alice", 100)), new Event<>(2, transfer)),
        movements(ADMIN).page(0, 10).join());
    assertEquals(List.of(new Event<>(2, transfer)), movements(ADMIN).page(1, 10).join());
    assertRefused("forbidden", () -> movements(BOB).follow(0, event -> fail("read " + event)));
  }

  @Test
  void version2GivesOldAndNewAccountsAnOverdraft() {
    // More than one page of the migration.
    for (int i = 0; i < 250; i++) {
      bob.open("old-" + i);
    }
    assertRefused("insufficient-funds", () -> alice.transfer("alice", "bob", 101));
    assertRefused("unknown-method", () -> admin.setOverdraft("alice", 1));

    contexts.upgrade(service, 2);

    for (int i = 0; i < 250; i++) {
      assertEquals(5_000, bob.account("old-" + i).overdraft());
    }
    assertEquals(5_000, bob.open("new").overdraft());
    alice.transfer("alice", "bob", 101);
    assertEquals(-1, admin.setOverdraft("alice", 1).balance());
    assertRefused("insufficient-funds", () -> alice.transfer("alice", "bob", 1));
    assertRefused("forbidden", () -> alice.setOverdraft("alice", 2));
  }

  private Invoker invoker(ClientIdentity client) {
    return contexts.invoker(service, client.uuid(), (receiver, push) -> {});
  }

  private EventReader<Movement> movements(ClientIdentity reader) {
    return EventReader.of(Bank.MOVEMENTS, Movement.class, invoker(reader));
  }

  private static List<String> names(List<Account> accounts) {
    return accounts.stream().map(Account::name).toList();
  }

  private static void assertRefused(String code, Executable call) {
    assertEquals(code, assertThrows(RefusedException.class, call).code());
  }
}
