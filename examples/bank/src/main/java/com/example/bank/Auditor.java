package com.example.bank;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.typed.Event;
import dev.lockstep.typed.EventReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;

/** Prints the bank's movements after a position. The last one printed is where to go on. */
public final class Auditor {
  private Auditor() {}

  public static void main(String[] args) {
    if (args.length != 2 || !args[1].matches("[0-9]{1,18}")) {
      System.err.println("usage: CLIENT_FOLDER POSITION");
      System.exit(2);
    }
    try (ServiceProxy proxy =
        ServiceProxy.builder(ClientDirectory.open(Path.of(args[0]))).build()) {
      print(EventReader.of(Bank.MOVEMENTS, Bank.Movement.class, proxy), Long.parseLong(args[1]));
    } catch (IOException | CompletionException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  private static void print(EventReader<Bank.Movement> log, long after) {
    long position = after;
    List<Event<Bank.Movement>> page;
    do {
      page = log.page(position, EventReader.MAX_PAGE).join();
      for (Event<Bank.Movement> event : page) {
        System.out.println(event.position() + " " + event.value());
        position = event.position();
      }
    } while (!page.isEmpty());
  }
}
