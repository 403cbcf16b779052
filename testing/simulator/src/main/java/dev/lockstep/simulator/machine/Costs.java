package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.LeasedReply;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.TentativeReply;
import java.util.List;

/**
 * What the thread that owns the protocol needs for its work. The figures are those of the real
 * code: {@code lockstep sim --costs} measures them again. Signatures are not in them, they take
 * what the run's hardware says.
 */
final class Costs {
  /** To read a frame, to decrypt and decode it, and to do what a short message asks for. */
  static final long RECEIVED_NANOS = 12_000;

  /** To encode a short message, to encrypt its frame and to write it. */
  static final long SENT_NANOS = 8_000;

  /** Everything else that makes the core do something: a timer, an answer of another thread. */
  static final long TASK_NANOS = 3_000;

  /** For each byte: to decrypt, to copy, and to hash it. */
  static final long BYTE_NANOS = 5;

  private static final int SHORT_BYTES = 128;
  private static final int HEADER_BYTES = 128;
  private static final int REFERENCE_BYTES = 64;
  private static final int VOTE_BYTES = 72;

  private Costs() {}

  static long received(int bytes) {
    return RECEIVED_NANOS + BYTE_NANOS * bytes;
  }

  static long sent(int bytes) {
    return SENT_NANOS + BYTE_NANOS * bytes;
  }

  /** About how long the message is on the wire. */
  static int bytes(Message message) {
    if (message instanceof Message.Write || message instanceof Message.Accept) {
      return SHORT_BYTES;
    } else if (message instanceof Message.Reply m) {
      return SHORT_BYTES + (m.result() == null ? 0 : m.result().length());
    } else if (message instanceof TentativeReply m) {
      return bytes(m.reply());
    } else if (message instanceof LeasedReply m) {
      return bytes(m.reply());
    } else if (message instanceof Message.Push m) {
      return SHORT_BYTES + m.payload().length();
    } else if (message instanceof Message.ClientRequest m) {
      return m.request().weight();
    } else if (message instanceof Message.Propose m) {
      return bytes(m.batch()) + bytes(m.inlined());
    } else if (message instanceof Message.Decision m) {
      return bytes(m.batch()) + bytes(m.certificate()) + bytes(m.bodies());
    } else if (message instanceof Message.Forwarded m) {
      return bytes(m.requests());
    } else if (message instanceof Message.RequestBodies m) {
      return bytes(m.requests());
    } else if (message instanceof Message.Piece m) {
      return SHORT_BYTES + m.bytes().length();
    } else if (message instanceof Message.Value m) {
      return bytes(m.batch());
    } else if (message instanceof Message.Sync m) {
      int bytes = HEADER_BYTES * (1 + 4 * m.entries().size());
      for (Certificate certificate : m.certificates()) {
        bytes += bytes(certificate);
      }
      for (Batch value : m.values()) {
        bytes += bytes(value);
      }
      return bytes;
    } else if (message instanceof Message.StopData m) {
      int bytes = 4 * HEADER_BYTES;
      for (Certificate certificate : m.certificates()) {
        bytes += bytes(certificate);
      }
      return bytes;
    } else if (message instanceof Message.ManifestOf m) {
      int bytes = HEADER_BYTES + 32 * m.manifest().size();
      for (Certificate certificate : m.certificates()) {
        bytes += bytes(certificate);
      }
      return bytes;
    } else if (message instanceof Message.FetchRequests m) {
      return SHORT_BYTES + 32 * m.digests().size();
    } else if (message instanceof Message.Vouched m) {
      return SHORT_BYTES + REFERENCE_BYTES * m.requests().size();
    } else if (message instanceof Message.Missing m) {
      return SHORT_BYTES + 32 * m.digests().size();
    }
    return SHORT_BYTES;
  }

  private static int bytes(Batch batch) {
    return HEADER_BYTES + REFERENCE_BYTES * batch.references().size();
  }

  private static int bytes(Certificate certificate) {
    return certificate == null ? 0 : HEADER_BYTES + VOTE_BYTES * certificate.votes().size();
  }

  private static int bytes(List<Request> requests) {
    int bytes = SHORT_BYTES;
    for (int i = 0; i < requests.size(); i++) {
      bytes += requests.get(i).weight();
    }
    return bytes;
  }
}
