package dev.lockstep.gate;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The methods of the JDK and of Lockstep whose results can differ between replicas. */
@NullMarked
final class Hazards {
  /** Matches a method's owner, a dot, its name and its descriptor, from the start. */
  private record Rule(Hazard hazard, Pattern methods, Predicate<Call> applies) {}

  private static final String WITHOUT_LOCALE = "\\((?!.*Locale|.*Symbols)";

  /** Conversions of {@link java.util.Formatter} that write digits, dates or capitals. */
  private static final Pattern LOCAL_FORMAT = Pattern.compile("%[^a-zA-Z%]*[defgEGtTSC]");

  /** Letters of a date pattern that stand for words, or for the local week. */
  private static final Pattern LOCAL_DATE = Pattern.compile("MMM|LLL|[GEaBzvYwWec]|QQQ");

  private static final List<Rule> RULES =
      List.of(
          rule(
              Hazard.CLOCK,
              "java/lang/System\\.(currentTimeMillis|nanoTime)",
              "java/time/.*\\.(now|dateNow)\\((?!Ljava/time/Clock)",
              "java/time/(Clock|InstantSource)\\.(system|tickS|tickM)",
              "java/util/Calendar\\.getInstance\\(\\)",
              "java/util/(Date|GregorianCalendar)\\.<init>\\((?![JI]|Ljava/lang)"),
          new Rule(Hazard.CLOCK, Pattern.compile("java/time/"), Hazards::hasGivenClock),
          rule(
              Hazard.RANDOM,
              "java/lang/(Math|StrictMath)\\.random",
              "java/util/(Splittable)?Random\\.<init>\\(\\)",
              "java/util/UUID\\.(randomUUID|ofEpochMillis)",
              "java/util/concurrent/ThreadLocalRandom\\.current",
              "java/util/random/RandomGenerator(Factory)?[^.]*\\.(of|getDefault)\\(",
              "java/util/Collections\\.shuffle\\(Ljava/util/List;\\)",
              "java/security/SecureRandom\\.(<init>|getInstance|getSeed)",
              "javax/crypto/KEM\\$Encapsulator\\.encapsulate",
              "(java/security/KeyPair|javax/crypto/Key)Generator\\.gen"),
          rule(
              Hazard.ZONE,
              "java/time/ZoneId\\.systemDefault",
              "java/util/TimeZone\\.getDefault",
              "java/util/(Calendar\\.getInstance|GregorianCalendar\\.<init>)\\((?!.*TimeZone)",
              "java/util/Date\\.(get(?!Time\\()|toString|toLocaleString|<init>\\(I)",
              "java/sql/(Date|Time|Timestamp)\\.(valueOf|toLocal|toString)",
              "java/text/(SimpleDateFormat\\.<init>|DateFormat\\.get\\w*Instance)"),
          rule(
              Hazard.LOCALE,
              "java/util/Locale\\.getDefault",
              "java/lang/String\\.to(Lower|Upper)Case\\(\\)",
              "java/time/format/(DateTimeFormatter\\.ofLocalized|DecimalStyle\\.ofDefaultLocale)",
              "java/text/(NumberFormat|DateFormatSymbols|DecimalFormatSymbols|Collator|BreakIterator)\\.get\\w*Instance"
                  + WITHOUT_LOCALE,
              "java/text/ListFormat\\.getInstance\\(\\)",
              "java/text/(DecimalFormat|DecimalFormatSymbols|DateFormatSymbols|MessageFormat)\\.<init>"
                  + WITHOUT_LOCALE,
              "java/text/MessageFormat\\.format\\(Ljava/lang/String",
              "java/util/(Currency|Locale|TimeZone)\\.get(Symbol|Display\\w*)" + WITHOUT_LOCALE,
              "java/util/ResourceBundle\\.getBundle" + WITHOUT_LOCALE),
          new Rule(
              Hazard.LOCALE,
              Pattern.compile(
                  "java/(lang/String|io/Print\\w+)\\.(format|formatted|printf)" + WITHOUT_LOCALE),
              call ->
                  has(
                      LOCAL_FORMAT,
                      call.name().equals("formatted") ? call.receiver() : call.arguments().get(0))),
          new Rule(
              Hazard.LOCALE,
              Pattern.compile("java/time/format/DateTimeFormatter\\.ofPattern" + WITHOUT_LOCALE),
              call -> has(LOCAL_DATE, call.arguments().get(0))),
          rule(
              Hazard.CHARSET,
              "java/nio/charset/Charset\\.defaultCharset",
              "java/lang/String\\.<init>\\(\\[B(II)?\\)",
              "java/io/(InputStreamReader|OutputStreamWriter)\\.<init>\\([^;]*;\\)",
              "java/net/URL(En|De)coder\\.\\w+\\(Ljava/lang/String;\\)",
              "java/io/ByteArrayOutputStream\\.toString\\(\\)"),
          new Rule(
              Hazard.CHARSET,
              Pattern.compile("java/lang/String\\.getBytes\\(\\)"),
              call -> !ObjectMethods.isAscii(call.receiver().constant())),
          rule(Hazard.MATH, "java/lang/Math\\.(a?sin|a?cos|a?tan|exp|log|cbrt|hypot)"),
          new Rule(
              Hazard.MATH,
              Pattern.compile("java/lang/Math\\.pow\\("),
              call -> call.arguments().stream().anyMatch(each -> each.constant() != Flow.WHOLE)),
          rule(Hazard.IDENTITY, "java/lang/System\\.identityHashCode"),
          rule(Hazard.MEMBER_ORDER, "java/lang/Class\\.get(Declared)?(Methods|Constructors)"),
          rule(Hazard.PARALLEL, "java/util/.*\\.parallel(Stream)?\\("),
          rule(
              Hazard.MACHINE,
              "java/lang/System\\.(getenv|getPropert)",
              "java/lang/(Integer|Long|Boolean)\\.get(Integer|Long|Boolean)\\(",
              "java/lang/Runtime\\.(availableProcessors|\\w+Memory|version)",
              "java/lang/Thread\\.(getName|getId|threadId|getStackTrace)",
              "java/lang/(management/ManagementFactory|ProcessHandle)\\.",
              "java/net/(InetAddress\\.getLocalHost|NetworkInterface\\.)",
              "java/lang/foreign/(MemorySegment\\.address|Linker\\.|SymbolLookup\\.)",
              "java/util/WeakHashMap\\.<init>",
              "dev/lockstep/api/ServiceHost\\.(replica|peers|askPeer|generation|deriveSecret|attests|allRestores)\\("),
          rule(Hazard.OWN_FOLDER, "dev/lockstep/api/ServiceHost\\.directory"),
          rule(
              Hazard.IO,
              "java/nio/file/Files\\.",
              "java/io/File\\.(exists|is(File|Directory)|length|lastModified|list|delete|mkdir|create|rename|can)",
              "java/io/(File(InputStream|OutputStream|Reader|Writer)|RandomAccessFile)\\.",
              "java/(io/Print\\w+|util/Scanner)\\.<init>\\(Ljava/(io/File|nio/file/Path);",
              "java/nio/channels/\\w*(File|Socket|Datagram)Channel\\.",
              "java/net/(\\w*Socket\\.|\\w*URLConnection\\.|URL\\.(open|getContent)|InetAddress\\.get\\w*ByName)",
              "java/net/http/HttpClient\\.send",
              "(java/sql/(DriverManager|Connection|\\w*Statement)|javax/sql/DataSource)\\.",
              "java/util/prefs/",
              "java/(lang/IO\\.readln|io/Console\\.read)",
              "java/lang/(ProcessBuilder\\.start|Runtime\\.exec|System\\.exit)"),
          rule(
              Hazard.THREAD,
              "java/lang/Thread(\\$Builder[^.]*)?\\.(<init>|start|unstarted|sleep)",
              "java/util/Timer\\.schedule",
              "java/util/stream/Gatherers\\.mapConcurrent",
              "java/util/concurrent/StructuredTaskScope[^.]*\\.fork",
              "java/util/concurrent/TimeUnit\\.sleep",
              "java/util/concurrent/\\w*(Executor|ExecutorService|ForkJoinPool)\\.(execute|submit|invoke|schedule|lazySubmit|externalSubmit)",
              "java/util/concurrent/CompletableFuture\\.(\\w+Async|\\w+Timeout)"));

  /** The rules whose patterns match, by method. */
  private final Map<String, List<Rule>> matching = new HashMap<>();

  private static Rule rule(Hazard hazard, String... methods) {
    return new Rule(hazard, Pattern.compile(String.join("|", methods)), call -> true);
  }

  /** A format that is not a constant may have anything. Quoted text is no part of it. */
  private static boolean has(Pattern part, Flow format) {
    String text = format.text();
    return text == null
        || part.matcher(part == LOCAL_DATE ? text.replaceAll("'[^']*'", "") : text).find();
  }

  private static boolean hasGivenClock(Call call) {
    return Flow.of(call.operands()).things().stream()
        .anyMatch(each -> each.isGiven && each.type.matches("java/time/(Clock|InstantSource)"));
  }

  Optional<Hazard> of(Call call) {
    return matching
        .computeIfAbsent(
            call.owner() + "." + call.name() + call.descriptor(),
            method ->
                RULES.stream().filter(each -> each.methods.matcher(method).lookingAt()).toList())
        .stream()
        .filter(each -> each.applies.test(call))
        .map(Rule::hazard)
        .findFirst();
  }
}
