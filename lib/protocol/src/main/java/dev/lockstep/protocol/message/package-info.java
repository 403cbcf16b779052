/**
 * The messages of the protocol, what they are made of, and their canonical bytes.
 *
 * <p>A value has exactly one encoding, and a decoder accepts no other: what it accepts encodes to
 * the same bytes again. So bytes can be hashed, signed and compared in place of values, and nobody
 * can make two byte strings of one statement. Hashes and signatures cover these bytes behind a
 * label and, where it is signed, the name of the cluster ({@link
 * dev.lockstep.protocol.message.Statements}). Framing, channels and the limit on the length of a
 * whole message are not here.
 *
 * <h2>Primitives</h2>
 *
 * <pre>
 * u8          one byte, unsigned
 * flag        u8, 0 or 1
 * i32 i64     two's complement, big-endian
 * digest      32 bytes
 * bytes       i32 length, not negative; then as many bytes
 * X*          i32 count, not negative; then as many X
 * X?          flag; then X if it is 1
 * enum        u8, the ordinal: constants may be added at the end only
 * </pre>
 *
 * <h2>Elements</h2>
 *
 * <pre>
 * client        i64 high, i64 low
 * request       enum kind, client, i64 session, i64 sequence, bytes operation, bytes signature
 *               (128 is added to the kind where the operation is a bundle)
 * reference     client, i64 session, i64 sequence, digest
 * batch         i32 view, i64 instance, i64 timestampMicros, digest nonceSeed,
 *               i64 proposedInRegency, digest ancestor, reference*
 * vote          i32 replica, bytes signature
 * certificate   i64 instance, i64 regency, digest, vote*
 * decided       i64 instance, digest
 * written       i64 regency, digest
 * open          i64 instance, digest? decided, i64 lockRegency, digest lockDigest, written*
 * claim         i32 replica, i64 incarnation, bytes signature
 * stopdata      i64 regency, i32 replica, i64 incarnation, i64 lastDelivered, decided*, open*,
 *               claim* acknowledged
 * entry         stopdata, bytes signature
 * manifest      i64 instance, i32 stateBytes, digest*, i64 contentBytes, digest*
 * replica       i32 id, i32 weight, bytes key, bytes address
 * limits        i32 batchRequests, i32 batchBytes, i32 requestBytes, i32 sessionWindow,
 *               i32 sessionsPerClient, i32 sessions, i32 replyCacheBytes, i64 sessionTimeoutMicros,
 *               i64 openBoundMicros, i64 clockBoundMicros, enum authentication
 * view          u8 version, i32 id, i64 firstInstance, enum mode, i32 window, replica* members,
 *               i32 faults, i32* leaderOrder, i64 regencyBase, limits, replica* learners,
 *               i32 neededManagers, bytes* managers
 * certified     view, (i32 replica, bytes signature)*
 * </pre>
 *
 * <h2>Messages</h2>
 *
 * Each begins with u8 version (1) and u8 type, and ends with its last field.
 *
 * <pre>
 *  1 PROPOSE          i64 instance, i64 regency, batch, request* inlined
 *  2 WRITE            i64 instance, i64 regency, digest
 *  3 ACCEPT           i64 instance, i64 regency, digest, bytes signature
 *  4 STOP             i64 regency
 *  5 STOPDATA         entry, certificate*
 *  6 SYNC             i64 regency, entry*, certificate*, batch* values, bytes signature
 *  7 STATUS           i32 view, i64 regency, i64 nextRegency, flag synced, i64 lastDelivered,
 *                     i64 learnUntil, i64 othersLearnUntil (-1 - id: no link to leader id)
 *  8 DECISION         batch, certificate, request* bodies
 *  9 FETCH_DECISIONS  i64 from, i64 to, i32 bytes, bytes? places
 * 10 FETCH_VALUE      i64 instance, digest
 * 11 VALUE            batch
 * 12 FETCH_REQUESTS   digest*, flag vouch
 * 13 FORWARDED        request*
 * 14 REQUEST_BODIES   request*
 * 15 MISSING          i64 instance, i64 regency, digest*, u8 lack
 * 16 RECOVER          i64 nonce, i64 incarnation, bytes signature
 * 17 RECOVER_REPLY    i64 nonce, i32 view, i64 incarnation, bytes claimSignature,
 *                     i64 senderIncarnation, i64 promised, i64 lastDelivered, i64 voted,
 *                     certificate?, claim* acknowledged
 * 18 CLIENT_REQUEST   request, i32 replier, i64 answered, u8 again
 * 19 REPLY            i32 view, i64 session, i64 sequence, digest request, enum outcome,
 *                     digest result, bytes? result, i64 instance
 * 20 PUSH             i64 instance, i32 position, i32 index, bytes payload
 * 21 FETCHED          i64 from, i64 next, i64 first, i64 lastDelivered
 * 22 FETCH_OFFERS
 * 23 OFFERS           (i64 instance, digest)*, i64 first, i64 lastDelivered
 * 24 FETCH_PIECE      i64 instance, i32 piece
 * 25 MANIFEST_OF      manifest, certificate*
 * 26 PIECE            i64 instance, i32 piece, bytes
 * 27 CERTIFY          i32 view, bytes signature
 * 28 VIEWS            certified*, i32 readyIn, bytes ready
 * 29 FETCH_VIEWS      i32 above
 * 30 RESULTS          i64 instance, i64 checksum
 * 31 VOUCHED          reference*
 * 32 TENTATIVE_REPLY  i64 regency, the fields of a REPLY
 * 33 LATENCY_REPORT   i32 replica, i32 view, i64 timeMicros, i64 regency, i32* roundTripMicros,
 *                     i64 objections, bytes signature
 * 34 LEASE            u8 step, i32 view, i64 regency, i64 tenure, i64 askedMicros
 * 35 LEASED_REPLY     the fields of a REPLY
 * 36 FETCH_EFFECTS    see FetchEffects
 * 37 EFFECT_LIST      see EffectList
 * 38 SEEN             i32 replica, i64 incarnation, bytes signature, i32 view, the fields of an
 *                     ACCEPT
 * </pre>
 *
 * Types 32, 33 and 35 go only to clients that know a view with a policy, or that asked for them.
 * Type 34 is sent only under version 2 of the rules.
 *
 * <p>Four fields have a second meaning, so that earlier releases can decode them. One class reads
 * and writes each. Anything new gets a type of its own.
 *
 * <pre>
 * STATUS          negative learnUntil, othersLearnUntil   Signals
 * CLIENT_REQUEST  replier below -1                        LeasedReply
 * FETCH_VIEWS     the highest above                       LatencyReport
 * REPLY           session -1                              DirectQuery, in the network module
 * </pre>
 *
 * <p>Types from 64 on are records of the vote file: {@link
 * dev.lockstep.protocol.record.RecordCodec}.
 *
 * <p>Whatever is counted or has a length also has a limit ({@link
 * dev.lockstep.protocol.bytes.CodecLimits}), and is refused before anything is allocated when it
 * exceeds the limit or what remains of the input. Whether a well-formed message makes sense (signs
 * of numbers, order of lists, membership, signatures) is not decided here but by the rules. A
 * change of any of this is a new version; the file {@code golden/messages-v1.txt} of the tests
 * holds version 1.
 */
package dev.lockstep.protocol.message;
