package dev.lockstep.apps.etcd.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.lockstep.apps.etcd.proto.DeleteRangeResponse;
import dev.lockstep.apps.etcd.proto.KeyValue;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.proto.ResponseHeader;
import dev.lockstep.apps.etcd.proto.ResponseOp;
import org.jspecify.annotations.NullMarked;

/**
 * The response to one DeleteRange. Its records stay encoded, because a reply has room for a million
 * small ones, which as messages take ten times the heap. So it goes into its parent as an unknown
 * field. That gives the same bytes if the parent has no field with a higher number.
 */
@NullMarked
record Deletion(long count, ByteString records) {
  /** Appends a record to those of a response. */
  static void encode(KeyValue record, ByteString.Output records) {
    byte[] field = DeleteRangeResponse.newBuilder().addPrevKvs(record).build().toByteArray();
    records.write(field, 0, field.length);
  }

  /** The later fields of a reply are set only if the records are deferred. */
  void setIn(Reply.Builder reply) {
    if (records.isEmpty()) {
      reply.setDelete(start());
    } else {
      reply.setUnknownFields(asField(Reply.DELETE_FIELD_NUMBER, start()));
    }
  }

  void setIn(ResponseOp.Builder result, ResponseHeader header) {
    result.setUnknownFields(asField(ResponseOp.DELETE_FIELD_NUMBER, start().setHeader(header)));
  }

  private DeleteRangeResponse.Builder start() {
    return DeleteRangeResponse.newBuilder().setDeleted(count);
  }

  private UnknownFieldSet asField(int number, DeleteRangeResponse.Builder start) {
    ByteString whole = start.build().toByteString().concat(records);
    return UnknownFieldSet.newBuilder()
        .addField(number, UnknownFieldSet.Field.newBuilder().addLengthDelimited(whole).build())
        .build();
  }
}
