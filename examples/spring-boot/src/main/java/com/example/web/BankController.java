package com.example.web;

import com.example.bank.Bank;
import dev.lockstep.typed.TypedClient;
import jakarta.validation.Valid;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/**
 * Each write needs an idempotency key. The group keeps the keys, so a caller may repeat a request
 * at any instance of this application that has the same client folder.
 */
@RestController
class BankController {
  private static final String KEY = "Idempotency-Key";
  private static final String KEY_FORM = "\\p{Graph}{1,255}";

  record NewAccount(@NotNull String name) {}

  record NewTransfer(@NotNull String from, @NotNull String to, long amount) {}

  record Balance(String name, long balance) {
    static Balance of(Bank.Account account) {
      return new Balance(account.name(), account.balance());
    }
  }

  private final TypedClient<Bank> bank;

  BankController(TypedClient<Bank> bank) {
    this.bank = bank;
  }

  @GetMapping("/accounts/{name}")
  Balance account(@PathVariable String name) {
    return Balance.of(bank.service().account(name));
  }

  @PostMapping("/accounts")
  @ResponseStatus(HttpStatus.CREATED)
  Balance open(
      @RequestHeader(KEY) @Pattern(regexp = KEY_FORM) String key,
      @RequestBody @Valid NewAccount account) {
    return Balance.of(once(key).open(account.name()));
  }

  @PostMapping("/transfers")
  @ResponseStatus(HttpStatus.CREATED)
  Bank.Transfer transfer(
      @RequestHeader(KEY) @Pattern(regexp = KEY_FORM) String key,
      @RequestBody @Valid NewTransfer transfer) {
    return once(key).transfer(transfer.from(), transfer.to(), transfer.amount());
  }

  private Bank once(String key) {
    return bank.withIdempotencyKey(key).service();
  }
}
