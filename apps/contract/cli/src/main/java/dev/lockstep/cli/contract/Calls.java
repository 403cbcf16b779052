package dev.lockstep.cli.contract;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.lockstep.apps.contract.ContractService;
import dev.lockstep.apps.contract.Result;
import dev.lockstep.apps.contract.wasm.InvalidModuleException;
import dev.lockstep.apps.contract.wasm.Program;
import dev.lockstep.apps.contract.wasm.Rules;
import dev.lockstep.cli.Text;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** What the commands and the routes check before a call, and what they say after it. */
@NullMarked
final class Calls {
  private static final ObjectReader JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .build()
          .reader();

  private Calls() {}

  /** Empty if the text is not JSON. */
  static Optional<JsonNode> json(String text) {
    try {
      return Optional.of(JSON.readTree(text)).filter(tree -> !tree.isMissingNode());
    } catch (JacksonException e) {
      return Optional.empty();
    }
  }

  /** Checks a module by the newest rules. */
  static Program check(byte[] module) throws InvalidModuleException {
    return Program.of(module, Rules.of(ContractService.VERSION));
  }

  /** Why a module is refused. Unlike the group, this may quote the parser. */
  static String flaw(InvalidModuleException refusal) {
    Throwable cause = refusal.getCause();
    return refusal.getMessage()
        + (cause == null ? "" : ": " + Text.printable(String.valueOf(cause.getMessage())));
  }

  /** A sentence for a result that is not OK. */
  static String explain(Result result) {
    String subject =
        switch (result.kind()) {
          case REJECTED -> "The contract has refused: ";
          case TRAPPED, OUT_OF_GAS -> "The contract has failed: ";
          case INVALID_MODULE -> "The module is refused: ";
          default -> "The call is refused: ";
        };
    String remedy =
        switch (result.kind()) {
          case OUT_OF_GAS ->
              " Unless it loops without end, give it more; 'lockstep contract limits' shows and raises the most.";
          case THROTTLED -> " Wait, or raise --client-gas with 'lockstep contract limits'.";
          // The module has passed the check above.
          case INVALID_MODULE ->
              " A later version of the service takes it; run 'lockstep upgrade DIR'.";
          default -> "";
        };
    return subject + result.text().replaceFirst("[.\\s]+$", "") + ". Nothing has changed." + remedy;
  }
}
