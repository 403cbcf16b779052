package dev.lockstep.replica;

import dev.lockstep.api.Executable;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.ServiceHost;
import java.lang.reflect.Constructor;
import org.jspecify.annotations.NullMarked;

/** A service that is given by its class, for programs that load one by name. */
@NullMarked
public final class ServiceClass {
  private final Constructor<?> constructor;

  private ServiceClass(Constructor<?> constructor) {
    this.constructor = constructor;
  }

  /**
   * Finds the constructor without running any of the class's code. One that takes a {@link
   * ServiceHost} is preferred to one without parameters.
   *
   * @throws IllegalArgumentException with one sentence if the class is no service or has neither
   */
  public static ServiceClass of(Class<?> type) {
    if (!Executable.class.isAssignableFrom(type) || !Recoverable.class.isAssignableFrom(type)) {
      throw new IllegalArgumentException(
          "class "
              + type.getName()
              + " is not a service: it must implement dev.lockstep.api.Service (or"
              + " Executable and Recoverable)");
    }
    try {
      return new ServiceClass(type.getConstructor(ServiceHost.class));
    } catch (NoSuchMethodException withoutHost) {
      try {
        return new ServiceClass(type.getConstructor());
      } catch (NoSuchMethodException e) {
        throw new IllegalArgumentException(
            "class "
                + type.getName()
                + " needs a public constructor without parameters, or one that takes a ServiceHost",
            e);
      }
    }
  }

  /**
   * Makes a new instance.
   *
   * @throws IllegalArgumentException with one sentence if that fails
   */
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Java cannot name the type
  public <S extends Executable & Recoverable> S create(ServiceHost host) {
    try {
      return (S)
          (constructor.getParameterCount() == 0
              ? constructor.newInstance()
              : constructor.newInstance(host));
    } catch (ReflectiveOperationException | LinkageError e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IllegalArgumentException(
          "class " + constructor.getName() + " cannot be instantiated: " + cause, e);
    }
  }
}
