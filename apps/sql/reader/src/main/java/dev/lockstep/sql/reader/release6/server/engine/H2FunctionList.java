package dev.lockstep.sql.reader.release6.server.engine;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.h2.api.ErrorCode;
import org.h2.util.ParserUtil;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The functions of H2 that may be called. H2 has no catalogue of them, so any other name that its
 * parser knows as a function is refused, including those of later versions.
 */
@NullMarked
final class H2FunctionList {
  private static final Map<String, EngineControl.FunctionKind> ALLOWED = new HashMap<>();

  static {
    allow(
        EngineControl.FunctionKind.PURE,
        """
        ABS MOD SIN COS TAN COT SINH COSH TANH ASIN ACOS ATAN ATAN2 LOG LOG10 LN EXP POWER SQRT
        FLOOR CEIL CEILING ROUND ROUNDMAGIC SIGN TRUNC TRUNCATE DEGREES RADIANS ZERO PI GCD LCM
        BITAND BITOR BITXOR BITNOT BITNAND BITNOR BITXNOR BITGET BITCOUNT LSHIFT RSHIFT ULSHIFT
        URSHIFT ROTATELEFT ROTATERIGHT EXTRACT DATE_TRUNC DATEADD TIMESTAMPADD DATEDIFF
        TIMESTAMPDIFF LAST_DAY DAY_OF_MONTH DAYOFMONTH DAY_OF_YEAR DAYOFYEAR ISO_DAY_OF_WEEK
        ISO_WEEK ISO_YEAR QUARTER CARDINALITY ARRAY_MAX_CARDINALITY TRIM_ARRAY ARRAY_CONTAINS
        ARRAY_SLICE ARRAY_APPEND ARRAY_CAT ARRAY_GET ARRAY_LENGTH LOCATE INSTR POSITION INSERT
        REPLACE LPAD RPAD TRANSLATE UPPER LOWER UCASE LCASE ASCII CHAR CHR STRINGENCODE
        STRINGDECODE STRINGTOUTF8 UTF8TOSTRING HEXTORAW RAWTOHEX SPACE QUOTE_IDENT SUBSTRING SUBSTR
        REPEAT CHAR_LENGTH CHARACTER_LENGTH LENGTH OCTET_LENGTH BIT_LENGTH TRIM LTRIM RTRIM BTRIM
        REGEXP_LIKE REGEXP_REPLACE REGEXP_SUBSTR XMLATTR XMLCDATA XMLCOMMENT XMLNODE XMLSTARTDOC
        XMLTEXT SOUNDEX DIFFERENCE JSON_OBJECT JSON_ARRAY ENCRYPT DECRYPT HASH ORA_HASH COALESCE
        GREATEST LEAST NULLIF IFNULL NVL NVL2 DECODE CASEWHEN CONVERT CONCAT CONCAT_WS SIGNAL
        TRUNCATE_VALUE SCHEMA NOW SYSDATE SYSTIMESTAMP TODAY CURDATE CURTIME\
        """);
    allow(EngineControl.FunctionKind.ROWS, "SYSTEM_RANGE GENERATE_SERIES UNNEST TABLE_DISTINCT");
    allow(
        EngineControl.FunctionKind.AGGREGATE,
        """
        COUNT SUM MIN MAX AVG LISTAGG GROUP_CONCAT STRING_AGG STDDEV_SAMP STDDEV STDDEV_POP STDDEVP
        VAR_POP VARP VAR_SAMP VAR VARIANCE ANY_VALUE BOOL_OR EVERY BOOL_AND HISTOGRAM BIT_AND_AGG
        BIT_AND BIT_OR_AGG BIT_OR BIT_XOR_AGG BIT_NAND_AGG BIT_NOR_AGG BIT_XNOR_AGG COVAR_POP
        COVAR_SAMP CORR REGR_SLOPE REGR_INTERCEPT REGR_COUNT REGR_AVGX REGR_AVGY REGR_SXX REGR_SYY
        REGR_SXY RANK DENSE_RANK PERCENT_RANK CUME_DIST PERCENTILE_CONT PERCENTILE_DISC MEDIAN
        ARRAY_AGG MODE STATS_MODE ENVELOPE JSON_OBJECTAGG JSON_ARRAYAGG GCD_AGG LCM_AGG ROW_NUMBER
        NTILE LEAD LAG FIRST_VALUE LAST_VALUE NTH_VALUE RATIO_TO_REPORT\
        """);
    // These follow the locale of the Java process, its zlib, or the version of H2.
    allow(
        EngineControl.FunctionKind.LOCAL,
        """
        FORMATDATETIME PARSEDATETIME DAYNAME MONTHNAME TO_CHAR DAY_OF_WEEK DAYOFWEEK WEEK COMPRESS
        DATABASE H2VERSION AUTOCOMMIT READONLY DATA_TYPE_SQL DB_OBJECT_SQL\
        """);
  }

  private H2FunctionList() {}

  private static void allow(EngineControl.FunctionKind kind, String names) {
    Pattern.compile("\\s+").splitAsStream(names).forEach(name -> ALLOWED.put(name, kind));
  }

  /** The kind of an upper-case name; null if the parser must be asked. */
  static EngineControl.@Nullable FunctionKind listed(String name) {
    return ParserUtil.isKeyword(name, false) ? EngineControl.FunctionKind.NONE : ALLOWED.get(name);
  }

  /** Whether H2 takes a name for a function. Nothing is executed. */
  static boolean isKnown(Connection connection, String name) {
    for (String start : List.of("SELECT ", "SELECT * FROM ")) {
      try {
        connection.prepareStatement(start + Dialect.quoted(name) + "()").close();
        return true;
      } catch (SQLException e) {
        if (e.getErrorCode() != ErrorCode.FUNCTION_NOT_FOUND_1
            && e.getErrorCode() != ErrorCode.NAME_TOO_LONG_2) {
          return true;
        }
      }
    }
    return false;
  }
}
