package com.example.web;

import com.example.bank.Bank;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.typed.TypedClient;
import java.io.IOException;
import java.nio.file.Path;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Calls the group as the client whose folder the property {@code lockstep.client} names. */
@SpringBootApplication
public class BankApplication {
  public static void main(String[] args) {
    SpringApplication.run(BankApplication.class, args);
  }

  /** One proxy serves all threads. It may start before the group does, and Spring closes it. */
  @Bean
  ServiceProxy proxy(@Value("${lockstep.client}") String folder) throws IOException {
    return ServiceProxy.builder(ClientDirectory.open(Path.of(folder))).build();
  }

  @Bean
  TypedClient<Bank> bank(ServiceProxy proxy) {
    return TypedClient.of(Bank.class, proxy);
  }
}
