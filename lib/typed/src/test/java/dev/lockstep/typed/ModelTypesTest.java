package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** These bytes, shapes and texts of refusals are replicated state, so they may never change. */
class ModelTypesTest {
  enum Level {
    LOW,
    HIGH,
    @Since(2)
    EXTREME
  }

  sealed interface Payment {}

  record Card(long amount, @Since(3) String note) implements Payment {}

  sealed interface Offline extends Payment {}

  record Cash() implements Offline, Payment {}

  @Since(2)
  record Voucher(String code) implements Offline {}

  sealed interface Result<T, E> {}

  record Ok<E, T>(T value) implements Result<T, E> {}

  record Failed<T, E>(List<E> errors) implements Result<T, E> {}

  record Page<T>(List<T> items, Optional<T> next) {}

  record Id<T>(long number) {}

  @AsString
  record Sku(int number) {
    static Sku parse(String text) {
      if (!text.startsWith("sku-")) {
        throw new IllegalArgumentException("a library's text");
      }
      return new Sku(Integer.parseInt(text.substring(4)));
    }

    @Override
    public String toString() {
      return "sku-" + Math.abs(number);
    }
  }

  record Good(
      Payment payment,
      Result<Long, String> result,
      Page<Page<Level>> pages,
      Id<Thread> id,
      Sku sku,
      Set<Integer> numbers,
      Set<Level> levels,
      SortedSet<Level> ranks,
      Set<Payment> payments,
      Set<BigDecimal> prices,
      Set<Set<Optional<String>>> sets,
      Set<Map<String, List<byte[]>>> maps,
      Map<String, Long> byText,
      Map<Level, Long> byLevel,
      Map<UUID, Long> byId,
      Map<Long, Long> byNumber,
      Map<Boolean, Long> byFlag,
      Map<Sku, Long> bySku,
      Currency currency,
      LocalTime time,
      LocalDateTime local,
      OffsetDateTime offsetDate,
      OffsetTime offsetTime,
      ZoneOffset offset,
      Year year,
      YearMonth month,
      MonthDay day,
      Set<Period> periods) {}

  sealed interface Open {}

  static final class Plain implements Open {}

  sealed interface Clashing {}

  record Typed(String type) implements Clashing {}

  sealed interface Twins {
    record Twin() implements Twins {}
  }

  record Twin() implements Twins {}

  sealed interface Term {}

  record Negation(Term of) implements Term {}

  @AsString
  record Unparsed(String text) {}

  @AsString
  static final class Unequal {
    static Unequal parse(String text) {
      return new Unequal();
    }

    @Override
    public String toString() {
      return "";
    }
  }

  @AsString
  enum Coded {}

  @SuppressWarnings("rawtypes")
  record Bad(
      Page raw,
      List<? extends Payment> wild,
      ZonedDateTime zoned,
      SortedSet<Payment> unsorted,
      Map<Card, Long> byRecord,
      Optional<Optional<Long>> twice,
      Open open,
      Clashing clashing,
      Twins twins,
      Term term,
      Unparsed unparsed,
      Unequal unequal,
      Coded coded) {}

  private static Codec codec(String name) {
    RecordComponent found =
        Stream.of(Good.class, Bad.class)
            .flatMap(type -> Stream.of(type.getRecordComponents()))
            .filter(each -> each.getName().equals(name))
            .findFirst()
            .orElseThrow();
    return Codecs.of(found.getGenericType(), "it");
  }

  private static Object read(String type, String json, int version) {
    return CanonicalJson.read(json.replace('\'', '"').getBytes(UTF_8), 0, codec(type), version);
  }

  private static String write(String type, Object value, int version) {
    return new String(CanonicalJson.write("", codec(type), value, version), UTF_8)
        .replace('"', '\'');
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          payment| {'amount':5, 'type':'Card'}| {'type':'Card','amount':5}
          payment| {'type':'Cash'}| {'type':'Cash'}
          payment| {'type':'Voucher','code':''}| the field 'type' must be one of 'Card', 'Cash'
          payment| {'amount':{'type':'Card'}}| the field 'type' must be one of 'Card', 'Cash'
          payment| {'type':['Cash']}| the field 'type' must be one of 'Card', 'Cash'
          payment| {'type':'Cash','type':'Card'}| the field 'type' is given twice
          payment| {'type':'Cash','amount':5}| the field 'amount' is unknown in version 1 of the service
          payment| {'amount':5,,'type':'Card'}| it is not valid JSON
          payment| 'Cash'| it must be a JSON object
          result| {'value':1,'type':'Ok'}| {'type':'Ok','value':1}
          result| {'type':'Failed','errors':[1]}| the field 'errors.0' must be a string in quotes
          pages| {'items':[{'next':'LOW','items':[]}]}| {'items':[{'items':[],'next':'LOW'}]}
          id| {'number':1}| {'number':1}
          sku| 'sku-07'| 'sku-7'
          sku| 'seven'| it is not acceptable
          sku| 7| it must be a string in quotes
          numbers| [10,9,-1]| [-1,9,10]
          numbers| [2147483647,-2147483648]| [-2147483648,2147483647]
          numbers| [-2147483649]| the field '0' must be a whole number of 32 bits
          byText| {'a':9223372036854775807,'b':-9223372036854775808}| {'a':9223372036854775807,'b':-9223372036854775808}
          byText| {'a':9223372036854775808}| the field 'a' must be a whole number of 64 bits
          byText| {'a':-9223372036854775809}| the field 'a' must be a whole number of 64 bits
          byText| {'a':18446744073709551617}| the field 'a' must be a whole number of 64 bits
          byFlag| {'true':1,'yes':2}| the field 'yes' has a name that must be true or false
          numbers| [1,2,1]| the field '2' is given twice
          levels| ['LOW','HIGH']| ['HIGH','LOW']
          ranks| ['HIGH','LOW']| ['LOW','HIGH']
          ranks| ['LOW','LOW']| the field '1' is given twice
          payments| [{'type':'Cash'},{'type':'Card','amount':10},{'type':'Card','amount':9}]| [{'type':'Card','amount':9},{'type':'Card','amount':10},{'type':'Cash'}]
          prices| [1.00,2,1.0]| [1.0,1.00,2]
          sets| [['b','a'],['c'],[null,'z']]| [['c'],[null,'z'],['a','b']]
          sets| [['b','a'],['a','b']]| the field '1' is given twice
          maps| [{'b':[]},{'a':['/w==']},{'a':['AA==']},{}]| [{},{'a':['AA==']},{'a':['/w==']},{'b':[]}]
          byLevel| {'LOW':1,'HIGH':2}| {'HIGH':2,'LOW':1}
          byLevel| {'EXTREME':1}| the field 'EXTREME' has a name that must be one of 'HIGH', 'LOW'
          byId| {'0000000a-0000-0000-0000-000000000000':1,'0000000A-0000-0000-0000-000000000000':1}| the field '0000000A-0000-0000-0000-000000000000' is given twice
          byNumber| {'10':1,'9':2}| {'9':2,'10':1}
          byNumber| {'+9':1}| the field '+9' has a name that must be a whole number of 64 bits
          bySku| {'sku-9':1,'sku-10':2}| {'sku-10':2,'sku-9':1}
          currency| 'EUR'| 'EUR'
          currency| 'ZWG'| it must be a currency code like 'EUR', from 2020 or earlier
          time| '09:30'| '09:30:00'
          time| '09:30:00.500'| '09:30:00.5'
          time| '24:00:00'| it must be a time of day like '12:00:00'
          local| '+10000-01-31T09:30'| '+10000-01-31T09:30:00'
          local| '2030-01-31t09:30'| it must be a local time like '2030-01-31T12:00:00'
          offsetDate| '2030-01-31T09:30+01:00'| '2030-01-31T09:30:00+01:00'
          offsetDate| '2030-01-31T09:30:00.000-00:00'| '2030-01-31T09:30:00Z'
          offsetDate| '2030-01-31T09:30+01'| it must be a time like '2030-01-31T12:00:00+01:00'
          offsetTime| '09:30-00:44:30'| '09:30:00-00:44:30'
          offset| '+00:00'| 'Z'
          offset| '+19:00'| it must be an offset like '+01:00'
          year| -44| -44
          year| 1000000000| it must be a year like 2030
          month| '+10000-01'| '+10000-01'
          month| '-0001-12'| '-0001-12'
          day| '--02-29'| '--02-29'
          day| '--02-30'| it must be a day of the year like '--01-31'
          periods| ['P1Y-2M','P0Y']| ['P0D','P1Y-2M']
          periods| ['P9999999999D']| the field '0' must be a period like 'P1Y2M3D'
          """)
  void bytesAndRefusalsAreFixed(String type, String json, String expected) {
    String verdict;
    try {
      verdict = write(type, read(type, json, 1), 1);
    } catch (Mismatch e) {
      verdict = e.sentence("it").replace('"', '\'');
    }
    assertThat(verdict).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          payment| : one of the records "Card", "Cash"; (Card): object; (Card).type: tag; (Card).amount: long; (Cash): object; (Cash).type: tag
          id| : object; .number: long
          numbers| : set; []: int
          ranks| : sorted set; []: one of "HIGH", "LOW"
          byLevel| {key}: one of "HIGH", "LOW"; {}: long
          bySku| {key}: string; {}: long
          """)
  void shapesAreFixed(String type, String expected) {
    assertThat(shape(codec(type))).isEqualTo(expected);
  }

  private static String shape(Codec codec) {
    List<String> lines = new ArrayList<>();
    codec.describe("", 1, lines);
    return String.join("; ", lines);
  }

  @Test
  void namesOfScalarsAreFixed() {
    assertThat(shape(Codecs.of(Good.class, "")))
        .contains(
            ".currency: currency;",
            ".time: local-time",
            ".local: local-date-time;",
            ".offsetDate: offset-date-time;",
            ".offsetTime: offset-time;",
            ".offset: offset;",
            ".year: year",
            ".month: year-month;",
            ".day: month-day;",
            ".periods[]: period;");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          raw| Page.items has the type T, which is not fully known here; write the type argument
          wild| is a wildcard
          zoned| depends on each JDK's rules of time zones; use OffsetDateTime
          unsorted| has elements that are not Comparable
          byRecord| has keys that are not one text each
          twice| use one Optional
          open| Open permits Plain, but may permit only records
          clashing| Typed.type has the name of the field that tells the records of Clashing apart
          twins| Twins permits two records named Twin
          term| Negation.of is in a type that contains itself
          unparsed| needs toString(), equals(Object) and 'static Unparsed parse(String)'
          unequal| needs toString(), equals(Object)
          coded| must be a class or a record
          """)
  void aTypeWithoutAnEncodingGetsAdvice(String type, String advice) {
    assertThatThrownBy(() -> codec(type))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(advice);
  }

  @Test
  void whatIsReadHasTheOrderOfItsBytesAndEqualsAnyOtherCollection() {
    assertThat(read("levels", "['LOW','HIGH']", 1))
        .hasToString("[HIGH, LOW]")
        .isEqualTo(Set.of(Level.LOW, Level.HIGH));
    assertThat(read("ranks", "['HIGH','LOW']", 1))
        .hasToString("[LOW, HIGH]")
        .isInstanceOf(SortedSet.class);
    assertThat(read("byText", "{'ba':1,'c':2,'a':3}", 1)).hasToString("{a=3, ba=1, c=2}");
    assertThat(read("byLevel", "{'LOW':1,'HIGH':2}", 1))
        .hasToString("{HIGH=2, LOW=1}")
        .isEqualTo(Map.of(Level.LOW, 1L, Level.HIGH, 2L));
  }

  @Test
  void aLaterRecordOrKeyWaitsForItsVersion() {
    assertThat(codec("payment").newestVersion()).isEqualTo(3);
    assertThat(codec("byLevel").newestVersion()).isEqualTo(2);
    assertThat(read("payment", write("payment", new Voucher("v"), 2), 2))
        .isEqualTo(new Voucher("v"));
    assertThatThrownBy(() -> write("payment", new Voucher("v"), 1))
        .hasMessageContaining("must be one of");
    assertThatThrownBy(() -> write("byLevel", Map.of(Level.EXTREME, 1L), 1))
        .hasMessageContaining("must be one of");
  }

  @Test
  void whatCouldNotBeReadBackIsNotWritten() {
    Set<Card> cards = Set.of(new Card(1, "a"), new Card(1, "b"));
    assertThat(read("payments", write("payments", cards, 3), 3)).isEqualTo(cards);
    assertThatThrownBy(() -> write("payments", cards, 2)).hasMessageContaining("the same JSON");
    assertThatThrownBy(
            () -> write("prices", Set.of(new BigDecimal("1E+1"), BigDecimal.valueOf(10)), 1))
        .hasMessageContaining("the same JSON");
    assertThatThrownBy(() -> write("ranks", new TreeSet<Level>(Comparator.reverseOrder()), 1))
        .hasMessageContaining("has a comparator");
    assertThatThrownBy(() -> write("sku", new Sku(-1), 1)).hasMessageContaining("does not reverse");
    assertThatThrownBy(() -> write("bySku", Map.of(new Sku(1), 1L, new Sku(-1), 2L), 1))
        .hasMessageContaining("two keys with the same text");
  }

  @Test
  void schemasNameTheirTypes() {
    assertThat(codec("payment").schema(1).replace('"', '\''))
        .isEqualTo(
            """
            'title':'Payment','oneOf':[\
            {'type':'object','title':'PaymentCard','properties':{'type':{'type':'string','enum':['Card']},\
            'amount':{'type':'integer','format':'int64'}},'required':['type','amount']},\
            {'type':'object','title':'PaymentCash','properties':{'type':{'type':'string','enum':['Cash']}},\
            'required':['type']}],'discriminator':{'propertyName':'type'}\
            """);
    assertThat(codec("pages").schema(1)).contains("\"PageOfPageOfLevel\"", "\"PageOfLevel\"");
    assertThat(codec("result").schema(1)).contains("\"ResultOfLongAndStringOk\"");
  }
}
