package dev.lockstep.replica.execution;

import dev.lockstep.api.Executable;
import dev.lockstep.api.SortedStore;
import dev.lockstep.api.StoredValues;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.replica.runtime.StepLog;
import dev.lockstep.storage.Environment;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Proves that new code reads every entry of the store as the earlier code did. */
@NullMarked
public final class ValueCheck {
  private static final Logger LOG = LoggerFactory.getLogger(ValueCheck.class);
  private static final int SHOWN_CHARS = 200;

  private final StoredValues code;
  private final @Nullable StoredValues earlier;
  private final int version;
  private @Nullable String fault;

  /**
   * @param earlier null if that code is gone. The stored bytes then stand for what it read
   * @param version of the service, in force for this state
   */
  public ValueCheck(StoredValues code, @Nullable StoredValues earlier, int version) {
    this.code = code;
    this.earlier = earlier;
    this.version = version;
  }

  /** The service's view of its entries, if it has one. */
  public static @Nullable StoredValues of(Executable service) {
    return ServiceReplica.innermost(service) instanceof StoredValues values ? values : null;
  }

  /** Names the first entry that is read otherwise. Nothing may be executed meanwhile. */
  public Optional<String> run(SortedStore store) {
    StepLog checked =
        new StepLog(
            Environment.SYSTEM::nanoTime,
            done -> LOG.info("reading {} of {} stored entries", done, store.size()));
    store.scan(
        null,
        null,
        (key, value) -> {
          checked.add(1);
          fault = faultOf(key, value);
          return fault == null;
        });
    return Optional.ofNullable(fault);
  }

  private @Nullable String faultOf(byte[] key, byte[] value) {
    byte[] before;
    try {
      before = earlier == null ? null : earlier.reread(key, value, version);
    } catch (LinkageError incomplete) {
      before = null;
    } catch (RuntimeException | AssertionError unreadable) {
      return null; // new code may be the remedy
    }
    try {
      boolean isSame =
          before == null
              ? givesStoredBytes(key, value)
              : Arrays.equals(before, code.reread(key, value, version));
      return isSame
          ? null
          : "this code reads "
              + shown(key)
              + " as another value than before. Let constructors and accessors keep old values, and change them in a migration";
    } catch (RuntimeException | AssertionError e) {
      return "this code cannot read "
          + shown(key)
          + ": "
          + e.getMessage()
          + ". Let constructors accept old values, in which a later field is empty";
    }
  }

  /** The entry may have been written under any version so far, and lacks the later fields. */
  private boolean givesStoredBytes(byte[] key, byte[] value) {
    byte[] stored = ByteBuffer.allocate(key.length + value.length).put(key).put(value).array();
    for (int writer = version; writer >= 1; writer--) {
      byte[] again = code.reread(key, value, writer);
      if (again == null || Arrays.equals(again, stored)) {
        return true;
      }
    }
    return false;
  }

  /** Clients choose the keys. */
  private String shown(byte[] key) {
    String name = code.nameOfEntry(key).replaceAll("\\p{C}", "?");
    return name.length() > SHOWN_CHARS ? name.substring(0, SHOWN_CHARS) + "..." : name;
  }
}
