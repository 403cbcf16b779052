package dev.lockstep.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.cli.fixtures.OutsideProgram;
import dev.lockstep.cli.fixtures.ServingCommand;
import dev.lockstep.config.Durability;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.testkit.process.ProcessCluster;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;

/** Drives the console's page with Chromium. Screenshots go to the module's target folder. */
@Tag("integration")
class ConsoleTest extends GroupTest {
  private static final String MARKUP = "<img src=x onerror=document.title='owned'>";
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private ChromeDriver browser;

  @BeforeEach
  void startBrowser() {
    // With both paths given, Selenium downloads nothing.
    ChromeDriverService driver =
        new ChromeDriverService.Builder()
            .usingDriverExecutable(OutsideProgram.find("chromedriver").toFile())
            .build();
    browser =
        new ChromeDriver(
            driver,
            new ChromeOptions()
                .setBinary(OutsideProgram.find("chromium").toFile())
                .addArguments(
                    "--headless=new",
                    "--no-sandbox",
                    "--disable-gpu",
                    "--disable-dev-shm-usage",
                    "--disable-background-networking",
                    "--window-size=1280,1250"));
  }

  @AfterEach
  void stopBrowser() {
    if (browser != null) {
      browser.quit();
    }
  }

  private ServingCommand console(String options) throws IOException {
    return ServingCommand.onThread(
        group.path(""), group.arguments("console @g --listen 0 " + options));
  }

  private String text(String id) {
    return (String)
        browser.executeScript(
            "return document.getElementById(arguments[0])?.textContent ?? ''", id);
  }

  private void await(String id, String words) throws Exception {
    Await.until(id + " shows " + words, () -> text(id).contains(words));
  }

  private void screenshot(String name) throws IOException {
    Files.write(
        Path.of("target", "console-" + name + ".png"), browser.getScreenshotAs(OutputType.BYTES));
  }

  @Test
  void aLedgersEntriesAreTextAndItsReceiptsAreChecked() throws Exception {
    startOne("--ledger --parameter ledger.auditors=all");
    group.ok("kv @g put greeting hello");
    assertThat(Commands.run("kv", group.path("g").toString(), "put", "key", MARKUP).code())
        .isZero();
    group.ok("ledger receipt @g 0 --out @receipt");
    try (ServingCommand console = console("--site 0=<b>Dublin")) {
      URI address = URI.create(console.await("is at (\\S+)\n"));
      browser.get(address.toString());
      await("summary", "Healthy");
      await("entries", MARKUP);
      assertThat(text("replica-0")).contains("<b>Dublin");
      assertThat(browser.findElements(By.cssSelector("main img, td b"))).isEmpty();
      assertThat(browser.findElements(By.tagName("canvas"))).hasSize(3);

      String receipt = Files.readString(group.path("receipt"));
      WebElement field = browser.findElement(By.id("receipt"));
      browser.executeScript(
          "arguments[0].value = arguments[1]", field, receipt.replace("index 0", "index 1"));
      field.sendKeys(Keys.TAB, Keys.ENTER);
      await("checked", "Not valid");
      browser.executeScript("arguments[0].value = arguments[1]", field, receipt);
      field.sendKeys(Keys.TAB, Keys.ENTER);
      await("checked", "Valid: entry 0");
      assertThat(
              browser.executeScript(
                  "return performance.getEntriesByType('resource').every(each => each.name.startsWith(location.origin))"))
          .isEqualTo(true);
      screenshot("ledger");
      field.sendKeys("x");
      assertThat(text("checked")).isEmpty();

      for (int i = 0; i < 10; i++) {
        group.run("kv @g delete greeting" + i);
      }
      await("entries", "delete \"greeting9\"");
      browser.findElement(By.id("older")).click();
      await("entries", "put \"greeting\" = \"hello\"");
      browser.findElement(By.id("index")).sendKeys("5", Keys.ENTER);
      await("entry-5", "delete");
      browser.findElement(By.cssSelector("#entry-5 button")).click();
      await("checked", "Valid: entry 5");

      browser.findElement(By.id("pause")).click();
      await("summary", "Paused");
      browser.findElement(By.id("pause")).click();
      await("summary", "Healthy");

      String token = "Authorization: Bearer " + address.getFragment();
      assertThat(status(address, "GET /api/state", "Host: localhost", token)).contains("200");
      assertThat(status(address, "GET /api/state", "Host: localhost")).contains("401");
      assertThat(status(address, "GET /", "Host: example.org")).contains("403");
      assertThat(
              status(
                  address,
                  "GET /api/state",
                  "Host: localhost",
                  token,
                  "Origin: http://example.org"))
          .contains("403");
      assertThat(status(address, "POST /v1/ledger/entries", "Host: localhost", token))
          .contains("405");
    }
    await("summary", "UnknownThe console does not answer. The last contact was at");
    screenshot("unknown");
    browser.executeScript("location.hash = 'another'");
    Await.until("a new page", () -> text("entries").isEmpty() && text("checked").isEmpty());
  }

  @Test
  @Tag("slow")
  void aFolderWithOneReplicaShowsWhatStatusSays() throws Exception {
    group.init("--ledger --parameter ledger.auditors=all");
    for (int id = 1; id < 4; id++) {
      group.moveToMachine(id, "m" + id);
    }
    // Each waits for a quorum, so they start together.
    List<CompletableFuture<String>> starts =
        Stream.of("@g", "@m1", "@m2", "@m3")
            .map(folder ->
                CompletableFuture.supplyAsync(
                    () -> group.ok("up " + folder + " --service kv"),
                    task -> new Thread(task).start()))
            .toList();
    starts.forEach(CompletableFuture::join);
    try (ServingCommand console = console("")) {
      browser.get(console.await("is at (\\S+)\n"));
      await("healthy", "4 of 4");
      group.ok("kv @g put pay 100");
      await("entries", "put \"pay\" = \"100\"");

      group.ok("down @g");
      await("healthy", "3 of 4");
      assertThat(group.run("status @g").out()).contains("3 of 4 replicas are healthy");
      screenshot("one-replica");
      group.ok("kv @g put pay 200");
      await("entries", "put \"pay\" = \"200\"");
      await("summary", "Serving, but degraded");
      assertThat(text("events")).doesNotContain("quorum.");

      group.ok("down @m3");
      await("summary", "No quorum");
      assertThat(text("warnings")).startsWith("Replica 0 does not answer");
      screenshot("two-down");
    }
  }

  private static String status(URI address, String line, String... headers) throws IOException {
    try (Socket socket = new Socket(address.getHost(), address.getPort())) {
      socket
          .getOutputStream()
          .write(
              (line + " HTTP/1.1\r\n" + String.join("\r\n", headers) + "\r\n\r\n").getBytes(UTF_8));
      return new Scanner(socket.getInputStream(), UTF_8).nextLine();
    }
  }

  @Test
  @Tag("slow")
  void itShowsAKilledLeaderItsSuccessorARecoveryAndALiar() throws Exception {
    try (ProcessCluster cluster =
            ProcessCluster.builder(group.path("g"), KeyValueService.class)
                .durability(Durability.DURABLE)
                .javaOptions("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
                .start();
        ServingCommand console = console("")) {
      KeyValueStore store = new KeyValueStore(cluster.newClient());
      Callable<Long> write = () -> store.put(new byte[1], new byte[1]);
      write.call();
      browser.get(console.await("is at (\\S+)\n"));
      await("summary", "1 more member may stop");
      await("leader", "0");

      long killed = System.nanoTime();
      cluster.kill(0);
      await("summary", "The leader is down");
      write.call();
      await("replica-0", "No answer");
      await("leader", "1");
      System.out.printf(
          "[measured] the page showed the successor after %d ms%n",
          (System.nanoTime() - killed) / 1_000_000);
      await("summary", "No other member may stop");
      await("warnings", "lockstep up");
      await("events", "Replica 1 took over from replica 0");

      // Recovery needs all three others, so it lasts while one is paused.
      cluster.wipe(0);
      cluster.pause(3);
      cluster.start(0);
      await("replica-0", "Recovering");
      await("summary", "No quorum");
      screenshot("no-quorum");
      cluster.resume(3);
      Await.until("recovery", () -> write.call() > 0 && text("replica-0").contains("Healthy"));
      await("summary", "1 more member may stop");

      cluster.kill(2);
      cluster.startMisbehaving(2, "flood:1");
      cluster.awaitHealthy(2, PATIENCE);
      Await.until("the liar", () -> write.call() > 0 && text("replica-2").contains("Byzantine"));
      browser.executeCdpCommand(
          "Emulation.setDeviceMetricsOverride",
          Map.of("width", 390, "height", 1900, "deviceScaleFactor", 1, "mobile", true));
      browser.findElement(By.id("theme")).sendKeys(Keys.SPACE);
      assertThat(
              browser.executeScript(
                  "return document.documentElement.dataset.theme + document.documentElement.scrollWidth"))
          .isEqualTo("dark390");
      screenshot("narrow");
    }
  }
}
