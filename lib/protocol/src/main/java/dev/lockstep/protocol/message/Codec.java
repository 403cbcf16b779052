package dev.lockstep.protocol.message;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Message.Accept;
import dev.lockstep.protocol.message.Message.Certify;
import dev.lockstep.protocol.message.Message.ClientRequest;
import dev.lockstep.protocol.message.Message.Decision;
import dev.lockstep.protocol.message.Message.FetchDecisions;
import dev.lockstep.protocol.message.Message.FetchOffers;
import dev.lockstep.protocol.message.Message.FetchPiece;
import dev.lockstep.protocol.message.Message.FetchRequests;
import dev.lockstep.protocol.message.Message.FetchValue;
import dev.lockstep.protocol.message.Message.FetchViews;
import dev.lockstep.protocol.message.Message.Fetched;
import dev.lockstep.protocol.message.Message.Forwarded;
import dev.lockstep.protocol.message.Message.ManifestOf;
import dev.lockstep.protocol.message.Message.Missing;
import dev.lockstep.protocol.message.Message.Offers;
import dev.lockstep.protocol.message.Message.Piece;
import dev.lockstep.protocol.message.Message.Propose;
import dev.lockstep.protocol.message.Message.Push;
import dev.lockstep.protocol.message.Message.Recover;
import dev.lockstep.protocol.message.Message.RecoverReply;
import dev.lockstep.protocol.message.Message.Reply;
import dev.lockstep.protocol.message.Message.RequestBodies;
import dev.lockstep.protocol.message.Message.Results;
import dev.lockstep.protocol.message.Message.Status;
import dev.lockstep.protocol.message.Message.Stop;
import dev.lockstep.protocol.message.Message.StopData;
import dev.lockstep.protocol.message.Message.Sync;
import dev.lockstep.protocol.message.Message.Value;
import dev.lockstep.protocol.message.Message.Views;
import dev.lockstep.protocol.message.Message.Vouched;
import dev.lockstep.protocol.message.Message.Write;

/**
 * The canonical bytes of every message: version, type, fields in the order in which the record
 * declares them (RULES 37). The package comment has the format.
 */
public final class Codec {
  /** Of messages and records alike. Another number means that no byte after it can be read here. */
  public static final int VERSION = 1;

  private static final int PROPOSE = 1;
  private static final int WRITE = 2;
  private static final int ACCEPT = 3;
  private static final int STOP = 4;
  private static final int STOP_DATA = 5;
  private static final int SYNC = 6;
  private static final int STATUS = 7;
  private static final int DECISION = 8;
  private static final int FETCH_DECISIONS = 9;
  private static final int FETCH_VALUE = 10;
  private static final int VALUE = 11;
  private static final int FETCH_REQUESTS = 12;
  private static final int FORWARDED = 13;
  private static final int REQUEST_BODIES = 14;
  private static final int MISSING = 15;
  private static final int RECOVER = 16;
  private static final int RECOVER_REPLY = 17;
  private static final int CLIENT_REQUEST = 18;
  private static final int REPLY = 19;
  private static final int PUSH = 20;
  private static final int FETCHED = 21;
  private static final int FETCH_OFFERS = 22;
  private static final int OFFERS = 23;
  private static final int FETCH_PIECE = 24;
  private static final int MANIFEST_OF = 25;
  private static final int PIECE = 26;
  private static final int CERTIFY = 27;
  private static final int VIEWS = 28;
  private static final int FETCH_VIEWS = 29;
  private static final int RESULTS = 30;
  private static final int VOUCHED = 31;
  private static final int TENTATIVE_REPLY = 32;
  private static final int LATENCY_REPORT = 33;
  private static final int LEASE = 34;
  private static final int LEASED_REPLY = 35;
  private static final int FETCH_EFFECTS = 36;
  private static final int EFFECT_LIST = 37;
  private static final int SEEN = 38;

  private Codec() {}

  public static byte[] encode(Message message) {
    Encoder out = new Encoder(Elements.capacity(message)).u8(VERSION);
    if (message instanceof Propose propose) {
      encode(out.u8(PROPOSE), propose);
    } else if (message instanceof Write write) {
      encode(out.u8(WRITE), write);
    } else if (message instanceof Accept accept) {
      encode(out.u8(ACCEPT), accept);
    } else if (message instanceof Stop stop) {
      encode(out.u8(STOP), stop);
    } else if (message instanceof StopData stopData) {
      encode(out.u8(STOP_DATA), stopData);
    } else if (message instanceof Sync sync) {
      encode(out.u8(SYNC), sync);
    } else if (message instanceof Status status) {
      encode(out.u8(STATUS), status);
    } else if (message instanceof Decision decision) {
      encode(out.u8(DECISION), decision);
    } else if (message instanceof FetchDecisions fetch) {
      encode(out.u8(FETCH_DECISIONS), fetch);
    } else if (message instanceof Fetched fetched) {
      encode(out.u8(FETCHED), fetched);
    } else if (message instanceof FetchOffers) {
      out.u8(FETCH_OFFERS);
    } else if (message instanceof Offers offers) {
      Elements.putOffers(out.u8(OFFERS), offers.offers());
      out.i64(offers.first()).i64(offers.lastDelivered());
    } else if (message instanceof FetchPiece fetch) {
      encode(out.u8(FETCH_PIECE), fetch);
    } else if (message instanceof ManifestOf manifested) {
      encode(out.u8(MANIFEST_OF), manifested);
    } else if (message instanceof Piece piece) {
      encode(out.u8(PIECE), piece);
    } else if (message instanceof FetchValue fetch) {
      encode(out.u8(FETCH_VALUE), fetch);
    } else if (message instanceof Value value) {
      encode(out.u8(VALUE), value);
    } else if (message instanceof FetchRequests fetch) {
      encode(out.u8(FETCH_REQUESTS), fetch);
    } else if (message instanceof Forwarded forwarded) {
      encode(out.u8(FORWARDED), forwarded);
    } else if (message instanceof Vouched vouched) {
      Elements.putReferences(out.u8(VOUCHED), vouched.requests());
    } else if (message instanceof RequestBodies bodies) {
      encode(out.u8(REQUEST_BODIES), bodies);
    } else if (message instanceof Missing missing) {
      encode(out.u8(MISSING), missing);
    } else if (message instanceof Recover recover) {
      encode(out.u8(RECOVER), recover);
    } else if (message instanceof RecoverReply reply) {
      encode(out.u8(RECOVER_REPLY), reply);
    } else if (message instanceof ClientRequest request) {
      ClientCodec.encode(out.u8(CLIENT_REQUEST), request);
    } else if (message instanceof Reply reply) {
      ClientCodec.encode(out.u8(REPLY), reply);
    } else if (message instanceof TentativeReply tentative) {
      ClientCodec.encode(out.u8(TENTATIVE_REPLY).i64(tentative.regency()), tentative.reply());
    } else if (message instanceof LatencyReport report) {
      report.encodeTo(out.u8(LATENCY_REPORT));
    } else if (message instanceof LeaseMessage lease) {
      lease.encodeTo(out.u8(LEASE));
    } else if (message instanceof LeasedReply leased) {
      ClientCodec.encode(out.u8(LEASED_REPLY), leased.reply());
    } else if (message instanceof Push push) {
      ClientCodec.encode(out.u8(PUSH), push);
    } else if (message instanceof Certify certify) {
      out.u8(CERTIFY).i32(certify.view()).bytes(certify.signature());
    } else if (message instanceof Views views) {
      Elements.putViews(out.u8(VIEWS), views.chain());
      out.i32(views.readyIn()).bytes(views.ready());
    } else if (message instanceof FetchViews fetch) {
      out.u8(FETCH_VIEWS).i32(fetch.above());
    } else if (message instanceof Results results) {
      out.u8(RESULTS).i64(results.instance()).i64(results.checksum());
    } else if (message instanceof FetchEffects fetch) {
      out.u8(FETCH_EFFECTS).i64(fetch.first()).i64(fetch.last()).flag(fetch.diverged());
    } else if (message instanceof EffectList list) {
      out.u8(EFFECT_LIST).i64(list.first()).bytes(list.checksums());
    } else if (message instanceof Seen seen) {
      seen.encodeTo(out.u8(SEEN));
    } else {
      throw new IllegalArgumentException("no codec for " + message);
    }
    return out.toByteArray();
  }

  /**
   * The message of which these are the canonical bytes. Encoding the result gives the same bytes
   * again. Nothing about the content is checked beyond form and limits.
   */
  public static Message decode(byte[] bytes, CodecLimits limits) throws DecodeException {
    Decoder in = new Decoder(bytes, limits);
    version(in);
    int type = in.u8();
    Message message =
        switch (type) {
          case PROPOSE -> propose(in);
          case WRITE -> write(in);
          case ACCEPT -> accept(in);
          case STOP -> stop(in);
          case STOP_DATA -> stopData(in);
          case SYNC -> sync(in);
          case STATUS -> status(in);
          case DECISION -> decision(in);
          case FETCH_DECISIONS -> fetchDecisions(in);
          case FETCH_VALUE -> fetchValue(in);
          case VALUE -> value(in);
          case FETCH_REQUESTS -> fetchRequests(in);
          case FORWARDED -> forwarded(in);
          case VOUCHED -> new Vouched(Elements.references(in, in.limits().listedRequests()));
          case REQUEST_BODIES -> bodies(in);
          case MISSING -> missing(in);
          case RECOVER -> recover(in);
          case RECOVER_REPLY -> recoverReply(in);
          case CLIENT_REQUEST -> ClientCodec.clientRequest(in);
          case REPLY -> ClientCodec.reply(in);
          case TENTATIVE_REPLY -> new TentativeReply(in.i64(), ClientCodec.reply(in));
          case LATENCY_REPORT -> LatencyReport.decode(in);
          case LEASE -> LeaseMessage.decode(in);
          case LEASED_REPLY -> new LeasedReply(ClientCodec.reply(in));
          case PUSH -> ClientCodec.push(in);
          case FETCHED -> fetched(in);
          case FETCH_OFFERS -> new FetchOffers();
          case OFFERS -> new Offers(Elements.offers(in), in.i64(), in.i64());
          case FETCH_PIECE -> fetchPiece(in);
          case MANIFEST_OF -> manifested(in);
          case PIECE -> piece(in);
          case RESULTS -> new Results(in.i64(), in.i64());
          case FETCH_EFFECTS -> new FetchEffects(in.i64(), in.i64(), in.flag());
          case EFFECT_LIST -> EffectList.decode(in);
          case SEEN -> Seen.decode(in);
          case CERTIFY -> new Certify(in.i32(), Elements.signature(in));
          case VIEWS -> new Views(Elements.views(in), in.i32(), Elements.signature(in));
          case FETCH_VIEWS -> new FetchViews(in.i32());
          default -> throw in.refuse("unknown type of message " + type);
        };
    in.end();
    return message;
  }

  /** Reads the first byte of a message or record. */
  public static void version(Decoder in) throws DecodeException {
    int version = in.u8();
    if (version != VERSION) {
      throw in.refuse("version " + version + ", not " + VERSION);
    }
  }

  // ---- normal phase -------------------------------------------------------------------------

  private static void encode(Encoder out, Propose message) {
    out.i64(message.instance()).i64(message.regency());
    message.batch().encodeTo(out);
    Elements.putRequests(out, message.inlined());
  }

  private static Propose propose(Decoder in) throws DecodeException {
    return new Propose(in.i64(), in.i64(), Elements.batch(in), Elements.bodies(in));
  }

  private static void encode(Encoder out, Write message) {
    out.i64(message.instance()).i64(message.regency()).digest(message.digest());
  }

  private static Write write(Decoder in) throws DecodeException {
    return new Write(in.i64(), in.i64(), in.digest());
  }

  private static void encode(Encoder out, Accept message) {
    out.i64(message.instance())
        .i64(message.regency())
        .digest(message.digest())
        .bytes(message.signature());
  }

  private static Accept accept(Decoder in) throws DecodeException {
    return new Accept(in.i64(), in.i64(), in.digest(), Elements.signature(in));
  }

  // ---- synchronization phase ----------------------------------------------------------------

  private static void encode(Encoder out, Stop message) {
    out.i64(message.regency());
  }

  private static Stop stop(Decoder in) throws DecodeException {
    return new Stop(in.i64());
  }

  private static void encode(Encoder out, StopData message) {
    Elements.putSignedTestimony(out, message.testimony());
    Elements.putCertificates(out, message.certificates());
  }

  private static StopData stopData(Decoder in) throws DecodeException {
    return new StopData(
        Elements.signedTestimony(in),
        Elements.certificates(in, in.limits().certificatesPerEntry()));
  }

  private static void encode(Encoder out, Sync message) {
    out.i64(message.regency()).i32(message.entries().size());
    for (Message.SignedTestimony entry : message.entries()) {
      Elements.putSignedTestimony(out, entry);
    }
    Elements.putCertificates(out, message.certificates());
    Elements.putBatches(out, message.values());
    out.bytes(message.signature());
  }

  private static Sync sync(Decoder in) throws DecodeException {
    return new Sync(
        in.i64(),
        Elements.entries(in),
        Elements.certificates(in, in.limits().certificates()),
        Elements.batches(in),
        Elements.signature(in));
  }

  // ---- catching up --------------------------------------------------------------------------

  private static void encode(Encoder out, Status message) {
    out.i32(message.view())
        .i64(message.regency())
        .i64(message.nextRegency())
        .flag(message.synced())
        .i64(message.lastDelivered())
        .i64(message.learnUntil())
        .i64(message.othersLearnUntil())
        .i64(message.clockMicros());
  }

  private static Status status(Decoder in) throws DecodeException {
    return new Status(
        in.i32(), in.i64(), in.i64(), in.flag(), in.i64(), in.i64(), in.i64(), in.i64());
  }

  private static void encode(Encoder out, Decision message) {
    message.batch().encodeTo(out);
    Elements.putCertificate(out, message.certificate());
    Elements.putRequests(out, message.bodies());
  }

  private static Decision decision(Decoder in) throws DecodeException {
    return new Decision(Elements.batch(in), Elements.certificate(in), Elements.bodies(in));
  }

  private static void encode(Encoder out, FetchDecisions message) {
    out.i64(message.from()).i64(message.to()).i32(message.bytes());
    out.flag(message.bodiesOrNull() != null);
    if (message.bodiesOrNull() != null) {
      out.bytes(message.bodiesOrNull());
    }
  }

  private static FetchDecisions fetchDecisions(Decoder in) throws DecodeException {
    int most = in.limits().batchRequests() / Byte.SIZE + 1;
    return new FetchDecisions(
        in.i64(), in.i64(), in.i32(), in.flag() ? in.bytes(most, "places") : null);
  }

  private static void encode(Encoder out, Fetched message) {
    out.i64(message.from()).i64(message.next()).i64(message.first()).i64(message.lastDelivered());
  }

  private static Fetched fetched(Decoder in) throws DecodeException {
    return new Fetched(in.i64(), in.i64(), in.i64(), in.i64());
  }

  // ---- state transfer -----------------------------------------------------------------------

  private static void encode(Encoder out, FetchPiece message) {
    out.i64(message.instance()).i32(message.piece());
  }

  private static FetchPiece fetchPiece(Decoder in) throws DecodeException {
    return new FetchPiece(in.i64(), in.i32());
  }

  private static void encode(Encoder out, ManifestOf message) {
    message.manifest().encodeTo(out);
    Elements.putCertificates(out, message.certificates());
  }

  private static ManifestOf manifested(Decoder in) throws DecodeException {
    return new ManifestOf(Elements.manifest(in), Elements.certificates(in, in.limits().window()));
  }

  private static void encode(Encoder out, Piece message) {
    out.i64(message.instance()).i32(message.piece()).bytes(message.bytes());
  }

  private static Piece piece(Decoder in) throws DecodeException {
    return new Piece(in.i64(), in.i32(), in.bytes(CodecLimits.PIECE_BYTES, "piece"));
  }

  // ---- values and bodies --------------------------------------------------------------------

  private static void encode(Encoder out, FetchValue message) {
    out.i64(message.instance()).digest(message.digest());
  }

  private static FetchValue fetchValue(Decoder in) throws DecodeException {
    return new FetchValue(in.i64(), in.digest());
  }

  private static void encode(Encoder out, Value message) {
    message.batch().encodeTo(out);
  }

  private static Value value(Decoder in) throws DecodeException {
    return new Value(Elements.batch(in));
  }

  private static void encode(Encoder out, FetchRequests message) {
    Elements.putDigests(out, message.digests());
    out.flag(message.vouch());
  }

  private static FetchRequests fetchRequests(Decoder in) throws DecodeException {
    return new FetchRequests(Elements.digests(in), in.flag());
  }

  private static void encode(Encoder out, Forwarded message) {
    Elements.putRequests(out, message.requests());
  }

  private static Forwarded forwarded(Decoder in) throws DecodeException {
    return new Forwarded(Elements.requests(in, CodecLimits.CARRIED_REQUESTS));
  }

  private static void encode(Encoder out, RequestBodies message) {
    Elements.putRequests(out, message.requests());
  }

  private static RequestBodies bodies(Decoder in) throws DecodeException {
    return new RequestBodies(Elements.requests(in, CodecLimits.CARRIED_REQUESTS));
  }

  private static void encode(Encoder out, Missing message) {
    out.i64(message.instance()).i64(message.regency());
    Elements.putDigests(out, message.digests());
    out.u8(message.lack().ordinal());
  }

  private static Missing missing(Decoder in) throws DecodeException {
    return new Missing(in.i64(), in.i64(), Elements.digests(in), Elements.lack(in));
  }

  // ---- replicas that lost their votes -------------------------------------------------------

  private static void encode(Encoder out, Recover message) {
    out.i64(message.nonce()).i64(message.incarnation()).bytes(message.signature());
  }

  private static Recover recover(Decoder in) throws DecodeException {
    return new Recover(in.i64(), in.i64(), Elements.signature(in));
  }

  private static void encode(Encoder out, RecoverReply message) {
    out.i64(message.nonce())
        .i32(message.view())
        .i64(message.incarnation())
        .bytes(message.claimSignature())
        .i64(message.senderIncarnation())
        .i64(message.promised())
        .i64(message.lastDelivered())
        .i64(message.voted())
        .flag(message.certificate() != null);
    if (message.certificate() != null) {
      Elements.putCertificate(out, message.certificate());
    }
    Elements.putClaims(out, message.acknowledged());
  }

  private static RecoverReply recoverReply(Decoder in) throws DecodeException {
    return new RecoverReply(
        in.i64(),
        in.i32(),
        in.i64(),
        Elements.signature(in),
        in.i64(),
        in.i64(),
        in.i64(),
        in.i64(),
        in.flag() ? Elements.certificate(in) : null,
        Elements.claims(in));
  }
}
