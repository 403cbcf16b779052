/**
 * How the group changes while it runs (RULES 32 to 35; docs/internals/reconfiguration.md).
 *
 * <pre>
 *   RECONFIGURE         ordered, at t      Membership      judged; the new view orders from t + W on
 *   CERTIFY             replica -> all     ViewCertifier   the last instance of the old view is delivered
 *   VIEWS               replica -> anybody ViewCertifier   the views since the one that somebody knows
 *   FETCH_VIEWS         client -> replica  ViewCertifier   asks for them
 * </pre>
 *
 * A certificate is a record of its own: it is kept as long as the log, since nobody makes it again.
 */
package dev.lockstep.protocol.replica.membership;
