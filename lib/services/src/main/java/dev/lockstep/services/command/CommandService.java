package dev.lockstep.services.command;

import dev.lockstep.api.AccessControlled;
import dev.lockstep.api.CallKind;
import dev.lockstep.api.DiskReserve;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Need;
import dev.lockstep.api.Service;
import java.util.List;

/**
 * The frame of a service whose commands are encoded as this package says: whatever the bytes of a
 * command are, it answers a reply and does not throw.
 */
public abstract class CommandService implements Service, DiskReserve, AccessControlled {
  /** The most bytes that a service puts into a reply. */
  public static final int REPLY_BYTES_MAX = 1 << 20;

  private final int format;

  /** Of the command being executed. */
  MessageContext current;

  /**
   * For subclasses.
   *
   * @param format the byte that the service's commands and replies begin with. It names the service
   *     and the version of its operations, so that a command for another service does nothing here
   */
  protected CommandService(int format) {
    this.format = format;
  }

  /**
   * Executes one operation. It must read all fields, up to {@link ByteReader#end}, before it
   * changes anything.
   *
   * @param operation the operation byte
   * @param ordered whether the operation may change the state; see {@link #mustBeOrdered}
   * @param reply takes the results
   * @throws RefusedException if nothing was changed; its status and reason are the reply
   */
  protected abstract void execute(
      int operation, ByteReader command, boolean ordered, ByteWriter reply) throws RefusedException;

  /**
   * Whether a replica with a nearly full disk still takes an operation; by default it does not. The
   * rules of {@link DiskReserve#mayUseReserve} apply.
   *
   * @param fields what follows the operation byte
   * @throws RefusedException if they are malformed, which counts as false
   */
  protected boolean mayUseReserve(int operation, ByteReader fields) throws RefusedException {
    return false;
  }

  @Override
  public boolean mayUseReserve(byte[] command) {
    try {
      ByteReader in = new ByteReader(command);
      return in.u8() == format && mayUseReserve(in.u8(), in);
    } catch (RefusedException malformed) {
      return false;
    }
  }

  /**
   * What the caller of an operation must have; by default {@code write} on all keys if it is
   * ordered, and else {@code read}. The rules of {@link AccessControlled#needs} apply.
   *
   * @param fields what follows the operation byte
   * @throws RefusedException if they are malformed, so that the execution changes nothing either
   */
  protected List<Need> needs(int operation, ByteReader fields, CallKind kind)
      throws RefusedException {
    return kind.defaultNeeds();
  }

  @Override
  public List<Need> needs(byte[] command, CallKind kind) {
    try {
      ByteReader in = new ByteReader(command);
      return (kind == CallKind.ORDERED || kind == CallKind.UNORDERED) && in.u8() == format
          ? needs(in.u8(), in, kind)
          : kind.defaultNeeds();
    } catch (RefusedException malformed) {
      return kind.defaultNeeds();
    }
  }

  /** Refuses an operation that the service does not know. */
  protected static RefusedException unknownOperation(int operation) {
    return new RefusedException(
        Status.UNKNOWN_OPERATION, "This service has no operation " + operation + ".");
  }

  /** Refuses an operation that changes the state unless it is ordered. */
  protected static void mustBeOrdered(boolean ordered) throws RefusedException {
    if (!ordered) {
      throw new RefusedException(
          Status.ORDERED_ONLY, "This operation changes the state and must be ordered.");
    }
  }

  /** See {@link MessageContext#nextNumber}. For the command that is being executed. */
  protected long nextNumber(long last) {
    return current.nextNumber(last);
  }

  @Override
  public final byte[] executeOrdered(byte[] command, MessageContext context) {
    current = context;
    return answer(command, true);
  }

  @Override
  public final byte[] executeUnordered(byte[] command, MessageContext context) {
    current = context;
    return answer(command, false);
  }

  private byte[] answer(byte[] bytes, boolean ordered) {
    try {
      ByteReader command = new ByteReader(bytes);
      int found = command.u8();
      if (found != format) {
        throw new RefusedException(
            Status.UNKNOWN_FORMAT,
            "This service understands commands of format "
                + format
                + ", not "
                + found
                + ": the client is one of another service, or of another version.");
      }
      int operation = command.u8();
      ByteWriter reply = new ByteWriter().u8(format).u8(Status.OK.ordinal());
      execute(operation, command, ordered, reply);
      return reply.toByteArray();
    } catch (RefusedException e) {
      ByteWriter refusal = new ByteWriter().u8(format);
      if (e.status() == Status.QUOTA_EXCEEDED) {
        refusal.u8(Status.TOO_LARGE.ordinal()).text(e.getMessage()).u8(e.status().ordinal());
      } else {
        refusal.u8(e.status().ordinal()).text(e.getMessage());
      }
      return refusal.toByteArray();
    }
  }
}
