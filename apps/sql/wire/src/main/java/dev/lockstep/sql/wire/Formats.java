package dev.lockstep.sql.wire;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Which parameters or columns are binary. One code applies to all, and none means text. */
@NullMarked
record Formats(List<Boolean> codes) {
  static final Formats TEXT = new Formats(List.of());

  static Formats read(FrontendMessage message) throws SQLException {
    List<Boolean> codes = new ArrayList<>();
    for (int left = message.int16(); left > 0; left--) {
      int code = message.int16();
      if (code > 1) {
        throw Errors.of("22023", "unsupported format code: " + code);
      }
      codes.add(code == 1);
    }
    return new Formats(codes);
  }

  void require(int values) throws SQLException {
    if (codes.size() > 1 && codes.size() != values) {
      throw Errors.malformed(
          "bind message has " + codes.size() + " formats for " + values + " values");
    }
  }

  boolean isBinary(int index) {
    return !codes.isEmpty() && codes.get(codes.size() == 1 ? 0 : index);
  }
}
