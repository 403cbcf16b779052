package dev.lockstep.sql.reader.release6.server.engine;

import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.reader.release6.message.ResultHash;
import dev.lockstep.sql.reader.release6.message.Rows;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.h2.engine.Session;
import org.h2.jdbc.JdbcResultSet;
import org.h2.message.DbException;
import org.h2.result.ResultInterface;
import org.h2.value.DataType;
import org.h2.value.ExtTypeInfoRow;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueCollectionBase;
import org.h2.value.ValueJson;
import org.h2.value.ValueRow;
import org.h2.value.ValueToObjectConverter;
import org.h2.value.ValueVarchar;

/**
 * Values of H2 as checkpoints keep them: exactly. JDBC's view of them loses fractions, zones and
 * structure, and has none of some. One thread at a time.
 */
final class H2Values {
  private final Connection connection;
  private TableInfo table;
  private List<TypeInfo> types;

  H2Values(Connection connection) {
    this.connection = connection;
  }

  /** A column of the current row. */
  static Object kept(ResultSet row, int column) {
    return kept(((JdbcResultSet) row).getInternal(column));
  }

  static Object kept(Value value) {
    return switch (value.getValueType()) {
      case Value.NULL -> null;
      case Value.INTEGER -> value.getInt();
      case Value.BIGINT -> value.getLong();
      case Value.BINARY,
          Value.VARBINARY,
          Value.BLOB,
          Value.JAVA_OBJECT,
          Value.JSON,
          Value.GEOMETRY ->
          value.getBytes();
      case Value.ARRAY, Value.ROW -> {
        // As bytes, since they may lie deeper within one another than values of results.
        Object[] parts =
            Arrays.stream(((ValueCollectionBase) value).getList()).map(H2Values::kept).toArray();
        yield ResultHash.encoded(new Object[] {parts});
      }
      default -> kept(value.getString());
    };
  }

  /** H2 cuts texts also within a pair of surrogates, and UTF-8 has no bytes for the halves. */
  private static Object kept(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        ByteBuffer units = ByteBuffer.allocate(Character.BYTES * text.length());
        units.asCharBuffer().put(text);
        return units.array();
      }
    }
    return text;
  }

  /** A row that was kept, to be inserted. */
  Object[] restored(TableInfo of, Object[] row) throws SQLException {
    if (of != table) {
      try (Statement statement = connection.createStatement();
          ResultSet none = statement.executeQuery(of.select(Dialect.H2) + " LIMIT 0")) {
        ResultInterface columns = ((JdbcResultSet) none).getResult();
        types = IntStream.range(0, row.length).mapToObj(columns::getColumnType).toList();
      }
      table = of;
    }
    try {
      return restored(row, types);
    } catch (RefusedException | DbException e) {
      throw new SQLException(
          "a value does not fit into " + of.name() + ": " + e.getMessage(), "22000", e);
    }
  }

  private Value[] restored(Object[] kept, List<TypeInfo> each)
      throws RefusedException, SQLException {
    if (kept.length != each.size()) {
      throw new SQLException("a row has other fields than its type", "22000");
    }
    Value[] values = new Value[kept.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = restored(kept[i], each.get(i));
    }
    return values;
  }

  private Value restored(Object kept, TypeInfo type) throws RefusedException, SQLException {
    Session session = ((org.h2.jdbc.JdbcConnection) connection).getSession();
    int kind = type.getValueType();
    Value value;
    if (kept instanceof byte[] bytes
        && (kind == Value.ARRAY || kind == Value.ROW)
        && Rows.decode(bytes, 1)[0] instanceof Object[] parts) {
      value =
          type.getExtTypeInfo() instanceof ExtTypeInfoRow row
              ? ValueRow.get(
                  restored(parts, row.getFields().stream().map(Map.Entry::getValue).toList()))
              : ValueArray.get(
                  restored(
                      parts, Collections.nCopies(parts.length, (TypeInfo) type.getExtTypeInfo())),
                  session);
    } else if (kept instanceof byte[] units
        && (DataType.isCharacterStringType(kind) || kind == Value.ENUM)) {
      value = ValueVarchar.get(ByteBuffer.wrap(units).asCharBuffer().toString());
    } else if (kept instanceof String text && kind == Value.JSON) {
      value = ValueJson.fromJson(text); // as earlier versions kept it
    } else {
      value = ValueToObjectConverter.objectToValue(session, kept, Value.UNKNOWN);
    }
    return value.convertTo(type, session);
  }
}
