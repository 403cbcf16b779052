package dev.lockstep.grpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;

/**
 * Lets a service reset a call whose client does not read, which frees the data that waits to be
 * sent. An error would queue behind that data. Add this to the server as a stream tracer factory.
 */
@NullMarked
public final class CallResets extends ServerStreamTracer.Factory {
  private static final Context.Key<Runnable> RESET = Context.key("reset");

  private static final ServerStreamTracer TRACER =
      new ServerStreamTracer() {
        @Override
        public Context filterContext(Context context) {
          // gRPC resets a call only if its context ends with a timeout.
          Context.CancellableContext parent = context.withCancellation();
          return with(
              parent, () -> parent.cancel(new TimeoutException("the client does not read")));
        }
      };

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return TRACER;
  }

  /** The context of a call that another transport carries, and resets in this way. */
  public static Context with(Context context, Runnable reset) {
    return context.withValue(RESET, reset);
  }

  /** The action that resets the current call. Any thread may run it. */
  public static Runnable current() {
    return Objects.requireNonNull(RESET.get());
  }
}
