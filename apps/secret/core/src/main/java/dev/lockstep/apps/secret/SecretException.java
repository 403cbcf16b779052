package dev.lockstep.apps.secret;

import org.jspecify.annotations.NullMarked;

/** An operation on a secret has failed. The message holds no part of its value. */
@NullMarked
public final class SecretException extends RuntimeException {
  /** By their number in a reply. */
  public enum Reason {
    UNKNOWN("there is no secret with this name"),
    NOT_A_READER("this client may not read it"),
    NOT_AN_OWNER("only its owners may change it, and this client is none"),
    CHANGED("another client has changed it meanwhile"),
    LAST_OWNER("it would have no owner left"),
    TOO_MANY_CLIENTS("it would have more than " + SecretInfo.MAX_CLIENTS + " owners and readers"),
    NOT_LISTED("that client is neither an owner nor a reader of it"),
    INVALID_NAME(
        "a name has 1 to "
            + SecretInfo.MAX_NAME_BYTES
            + " of the characters A-Z a-z 0-9 . _ - / and begins with a letter or a digit"),
    TOO_LARGE("a value has at most " + Envelope.MAX_VALUE_BYTES + " bytes"),
    TOO_FEW_MEMBERS("fewer than 2f+1 members gave their keys, so it was not written"),
    TOO_FEW_SHARES("too few members gave a share of it"),
    WRITER_AT_FAULT("its writer stored shares that do not give its key"),
    UNSAFE_GROUP("secrets need a Byzantine group"),
    CREATED_BY_ANOTHER(
        "another client created it and chose who can read it, so it was not written; check its history, then write as a co-owner"),
    IS_AN_OWNER("that client is an owner; to make it only a reader, revoke it first"),
    HELD(
        "the group was restored, and gives no value until its managers have run 'lockstep secret resume'"),
    MAY_NOT_CREATE(
        "the managers have not let this client create such a name; see 'lockstep secret creators'"),
    LOW_THRESHOLD(
        "its threshold must be at least 2 and above f, and falls only with 'lockstep secret reshare NAME --threshold N'"),
    HIGH_THRESHOLD(
        "its threshold needs f more members than that, and too few gave their keys; start or add members, or lower it with 'lockstep secret reshare NAME --threshold N'"),
    OTHER_VERSION("it does not have the expected version, so it was not written"),
    TOO_MANY_RULES("there would be more than " + CreationRules.MAX_PREFIXES + " prefixes"),
    EXPOSED(
        "it was written, but f rose meanwhile, so f replicas could read this value; write a new one"),
    SAME_VALUE("the value is not new but its present one, so it was not written");

    private final String text;

    Reason(String text) {
      this.text = text;
    }
  }

  private final Reason reason;

  SecretException(String name, Reason reason) {
    super(
        (reason == Reason.INVALID_NAME ? "Secret: " : "Secret '" + name + "': ")
            + reason.text
            + ".");
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
