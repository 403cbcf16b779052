package dev.lockstep.gate;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Type;

/** What the JDK's methods do with objects, as far as their names tell. */
@NullMarked
final class JdkTables {
  private static final Pattern MUTATOR =
      Pattern.compile(
          "(add|put|set|remove|clear|push|pop|poll|offer|merge|compute|replace|retain|append|insert"
              + "|delete|write|print|update|accumulate|increment|decrement|getAnd|compareAnd"
              + "|lazySet|sumThenReset|reset|sort|reverse|flip|take|drain)([A-Z].*|f|ln)?");

  private static final Pattern ADVANCING =
      Pattern.compile("(increment|decrement|getAnd|addAnd|next|poll|pop|remove|clear).*");

  /** Classes whose changes last, unlike those of a digest, a lock or a stream. */
  private static final Pattern STATEFUL =
      Pattern.compile(
          "java/util/(?!regex|zip|stream|concurrent/locks|Formatter|Base64).*"
              + "|java/lang/(StringBu\\w+|AbstractStringBuilder|ThreadLocal|System)"
              + "|java/nio/\\w+Buffer|java/io/(ByteArrayOutputStream|StringWriter)");

  /** Static methods that change their first argument. */
  private static final Pattern CHANGES_FIRST =
      Pattern.compile(
          "java/util/(Arrays|Collections)\\.(fill|sort|setAll|shuffle|reverse|rotate|swap|addAll|copy)");

  /** Methods that fill an array which they are given. */
  private static final Pattern FILLS = Pattern.compile("read\\w*|nextBytes|get|getChars|toArray");

  /** Methods that return their first operand, or a view of it. */
  private static final Pattern SAME =
      Pattern.compile(
          "java/util/.*\\.(keySet|values|entrySet|sequenced\\w+|subList|requireNonNull|unmodifiable\\w+|synchronized\\w+|newSetFromMap)"
              + "|java/util/Map\\$Entry\\.get(Key|Value)");

  /** Methods whose outcome is the same for each order of the elements. */
  private static final Pattern ORDER_FREE =
      Pattern.compile(
          "size|isEmpty|isPresent|contains\\w*|hasNext|count|sum|average|summaryStatistics|reduce"
              + "|(any|all|none)Match|max|min|sorted|sort|equals|disjoint|frequency|removeAll|retainAll|removeIf");

  /** Methods of a hash table that visit its elements in turn. */
  private static final Pattern VISITS =
      Pattern.compile(
          "iterator|spliterator|stream|parallelStream|forEach\\w*|toArray|elements|keys|replaceAll|removeIf");

  private static final Pattern HASHED =
      Pattern.compile(
          "java/util/(HashMap|HashSet|Hashtable|IdentityHashMap|WeakHashMap|Properties|concurrent/ConcurrentHashMap)"
              + "\\.(<init>|new\\w+)|java/util/(Set|Map)\\.(of|copyOf|ofEntries)");

  private static final Pattern SORTED =
      Pattern.compile(
          "java/util/(TreeMap|TreeSet|EnumMap|EnumSet|BitSet|PriorityQueue|concurrent/ConcurrentSkipList\\w+"
              + "|concurrent/atomic/(AtomicLong|AtomicInteger|LongAdder))\\.(<init>|of|copyOf|noneOf)");

  /** Collectors that make a hash table unless they are given another container. */
  private static final Pattern HASHING_COLLECTOR =
      Pattern.compile("to(Unmodifiable|Concurrent)?(Set|Map)|groupingBy\\w*");

  private static final Pattern SUMMING_COLLECTOR =
      Pattern.compile("counting|summing\\w+|averaging\\w+|summarizing\\w+|maxBy|minBy");

  /** Methods whose result holds only what their function returns. */
  private static final Pattern MAPS =
      Pattern.compile("map(To\\w+)?|flatMap\\w*|then(Apply|Compose)\\w*");

  /** Methods with which a loop takes its next element. */
  private static final Pattern FETCHES =
      Pattern.compile(
          "java/util/(\\w*(Iterator|Enumeration)[$\\w]*\\.(next\\w*|previous)|\\w*List\\.get"
              + "|\\w*(List|Queue|Deque|Stack)\\.(poll\\w*|pop|remove(First|Last)))");

  /** Methods that take elements by their position. */
  private static final Pattern TAKES_SOME =
      Pattern.compile("java/util/(Iterator\\.next|stream/\\w+\\.(limit|skip|takeWhile|dropWhile))");

  /** Methods whose result shows what was done to an object as a whole, and not to one key. */
  private static final Pattern PROGRESS =
      Pattern.compile(
          "java/util/concurrent/atomic/(?!\\w*Array).*"
              + "|java/(util/.*|lang/StringBu\\w+)\\.(size|length|isEmpty|pop"
              + "|(next|peek|poll|first|last)\\w*|(get|remove)(First|Last))");

  private JdkTables() {}

  static boolean fetches(Call call) {
    return is(FETCHES, call);
  }

  static boolean takesSome(Call call) {
    return is(TAKES_SOME, call);
  }

  static boolean tellsProgress(Call call) {
    return is(PROGRESS, call);
  }

  static boolean setsLocale(Call call) {
    return call.owner().equals("java/time/format/DateTimeFormatter")
        && call.name().matches("withLocale|localizedBy");
  }

  private static boolean is(Pattern methods, Call call) {
    return methods.matcher(call.owner() + "." + call.name()).matches();
  }

  static boolean isMutator(String name) {
    return MUTATOR.matcher(name).matches();
  }

  /** The value whose objects the call changes. */
  static Flow changedBy(Call call) {
    if (call.isStatic()) {
      return call.name().equals("arraycopy")
          ? call.arguments().get(2)
          : is(CHANGES_FIRST, call) ? call.arguments().get(0) : Flow.NONE;
    }
    boolean draws = call.name().startsWith("next") && call.owner().contains("Random");
    return draws || (isMutator(call.name()) && !Heap.isImmutable(Type.getObjectType(call.owner())))
        ? call.receiver()
        : Flow.NONE;
  }

  static Heap.Change changeOf(Call call) {
    if (!STATEFUL.matcher(call.owner()).matches()) {
      return Heap.Change.NONE;
    }
    return ADVANCING.matcher(call.name()).matches() ? Heap.Change.ADVANCES : Heap.Change.STORES;
  }

  static boolean fillsArrays(Call call) {
    return FILLS.matcher(call.name()).matches();
  }

  static boolean returnsFirstOperand(Call call) {
    return is(SAME, call);
  }

  static boolean isOrderFree(Call call) {
    return ORDER_FREE.matcher(call.name()).matches();
  }

  /**
   * Whether its comparator may find two elements equal. People mostly sort by a unique key, but
   * look for the largest amount.
   */
  static boolean leavesTies(Call call) {
    String makers = call.name().matches("min|max") ? "comparing(?!ByKey).*" : "comparingByValue";
    return Flow.of(call.arguments()).things().stream().anyMatch(each -> each.maker.matches(makers));
  }

  static boolean visitsReceiver(Call call) {
    return VISITS.matcher(call.name()).matches();
  }

  /** A table of one entry has one order. */
  static boolean makesHashTable(Call call) {
    int entry = call.owner().equals("java/util/Map") ? 2 : 1;
    return is(HASHED, call)
        && !(call.name().equals("of")
            && !call.descriptor().contains("[")
            && call.operands().size() <= entry);
  }

  static boolean makesSorted(Call call) {
    return is(SORTED, call);
  }

  static boolean isHashingCollector(Thing collector) {
    return HASHING_COLLECTOR.matcher(collector.maker).matches();
  }

  static boolean isSummingCollector(Thing collector) {
    return collector.ignoresOrder || SUMMING_COLLECTOR.matcher(collector.maker).matches();
  }

  static boolean maps(Call call) {
    return MAPS.matcher(call.name()).matches();
  }

  /** Whether the type's objects only combine functions, which run when they are used. */
  static boolean combinesFunctions(Type type) {
    return type.getSort() == Type.OBJECT
        && type.getInternalName().matches("java/util/(Comparator|stream/Collector|function/.*)");
  }

  /** Whether an object that the call makes passes changes on to the call's operands. */
  static boolean wraps(Call call) {
    return call.name()
            .matches(
                "iterator|listIterator|wrap|asList|duplicate|slice|reversed|descending\\w+|navigableKeySet|(head|tail|sub)(Map|Set)")
        || (call.isConstructor() && call.owner().matches("java/(io|util/zip|security)/.*"));
  }

  /** The method of Object that the call applies to its arguments, or null. */
  static @Nullable String objectMethodOf(Call call) {
    if (call.owner().equals("java/util/Objects") || call.owner().equals("java/util/Arrays")) {
      return call.name().matches("hash|hashCode")
          ? "hashCode"
          : call.name().equals("toString") ? "toString" : null;
    }
    return call.owner().matches("java/(lang/String\\w*|io/Print\\w+)")
            && call.name().matches("valueOf|append|insert|format|formatted|print|println|printf")
        ? "toString"
        : null;
  }
}
