package dev.lockstep.network.contact;

import dev.lockstep.network.contact.PassKey.Tag;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Codec;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** What clients and replicas tell each other about calls through contacts. */
@NullMarked
public sealed interface ContactFrame {
  /** The longest operation that goes through a contact, and the longest result that waits there. */
  int MOST_BYTES = 1024;

  /** With more members, the tags would not fit the room that a frame has beside a request. */
  int MOST_MEMBERS = 31;

  /** The same beside a signature. */
  int MOST_SIGNED_MEMBERS = 13;

  /** Calls or receipts in one frame. */
  int MOST_ENTRIES = 256;

  /** In place of the leader in an {@link Offer}. */
  int WITHDRAWN = -1;

  /**
   * From a replica to a client: it takes calls through contacts while this replica leads.
   *
   * @param pass the number under which the replica finds the key
   */
  record Offer(int leader, long pass, Digest secret) implements ContactFrame {
    @Override
    public String toString() {
      return "Offer[leader=" + leader + ", pass=" + pass + "]";
    }
  }

  /**
   * From a client to its contact.
   *
   * @param stamps at least one; the last is for the replica that is to check the call next
   */
  record Call(Payload payload, List<Stamp> stamps) implements ContactFrame {
    /** The last stamp. */
    public Stamp next() {
      return stamps.get(stamps.size() - 1);
    }

    /** All the others. */
    public List<Stamp> followers() {
      return stamps.subList(0, stamps.size() - 1);
    }
  }

  /**
   * From a contact to the leader, and from the leader to a follower with that one's stamps. A read
   * goes from the contact to each member.
   */
  record Calls(List<Call> calls) implements ContactFrame {}

  /** From a replica to a contact: it has answered these requests. */
  record Receipts(List<Receipt> receipts) implements ContactFrame {}

  /** From a contact to its client: its own reply, and the replicas that gave the same. */
  record Answer(Message.Reply reply, List<Witness> witnesses) implements ContactFrame {}

  /**
   * From a client to every replica: its calls up to this counter go directly after all. From a
   * contact: it does not carry this call.
   */
  record Recall(long counter) implements ContactFrame {}

  /**
   * What the client's tags cover.
   *
   * @param counter rises with each call of a client's process
   * @param bytes the encoding of the other components
   */
  record Payload(long counter, int contact, Message.ClientRequest message, Bytes bytes) {
    /** Encodes them. */
    public static Payload of(long counter, int contact, Message.ClientRequest message) {
      byte[] request = Codec.encode(message);
      Encoder out = new Encoder(Long.BYTES + Integer.BYTES + request.length);
      return new Payload(
          counter,
          contact,
          message,
          new Bytes(out.i64(counter).i32(contact).raw(request).toByteArray()));
    }

    /** Whether it is an unordered read. */
    public boolean isRead() {
      return message.request().kind() == Request.Kind.UNORDERED;
    }

    Digest digest() {
      return message.request().digest();
    }
  }

  /** A client's tag for one replica, with the pass that this replica has offered. */
  record Stamp(int replica, long pass, Tag tag) {
    void encodeTo(Encoder out) {
      out.i32(replica).i64(pass).i64(tag.high()).i64(tag.low());
    }
  }

  /** A replica's tag over its reply to the request with this digest. */
  record Receipt(Digest request, Tag tag) {}

  /** The same, as the contact passes it on. */
  record Witness(int replica, Tag tag) {}
}
