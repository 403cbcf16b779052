package dev.lockstep.typed;

import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The parameters of a method as one JSON object, whose value in Java is the array of arguments. */
@NullMarked
final class Parameters {
  private Parameters() {}

  /** Otherwise the method has none, or one that is sent as it is. */
  static boolean areNamed(Method method) {
    return method.getParameterCount() > 1
        || (method.getParameterCount() == 1
            && method.getParameters()[0].isAnnotationPresent(Param.class));
  }

  static Codec codec(Method method, String where) {
    List<RecordCodec.Field> fields = new ArrayList<>();
    for (Parameter each : method.getParameters()) {
      String name = nameOf(each, where);
      if (fields.stream().anyMatch(other -> other.name().equals(name))) {
        throw new IllegalArgumentException(where + " has two parameters named '" + name + "'");
      }
      String place = "the parameter '" + name + "' of " + where;
      int index = fields.size();
      fields.add(
          new RecordCodec.Field(
                  name,
                  Codecs.of(each.getParameterizedType(), place),
                  Codecs.since(each),
                  arguments -> ((Object[]) arguments)[index])
              .checked(place));
    }
    String name = method.getName();
    return new RecordCodec(
        Character.toUpperCase(name.charAt(0)) + name.substring(1) + "Arguments",
        fields,
        values -> values);
  }

  private static String nameOf(Parameter parameter, String where) {
    Param named = parameter.getAnnotation(Param.class);
    if (named != null) {
      return Codecs.checkedName(named.value());
    } else if (!parameter.isNamePresent()) {
      throw new IllegalArgumentException(
          where
              + " has several parameters, whose names its class file lacks; compile it with"
              + " 'javac -parameters' (in Maven, set maven.compiler.parameters to true), or name"
              + " each with @Param");
    }
    return parameter.getName();
  }
}
