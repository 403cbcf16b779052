package dev.lockstep.protocol.rules;

import dev.lockstep.protocol.view.QuorumRule;

/**
 * The rules of the protocol as pure objects. Production uses {@link #standard()}; the simulator's
 * mutants replace one of them, which shows that its checkers would notice.
 */
public record Rules(
    QuorumRule quorum,
    VotingRule voting,
    SelectionRule selection,
    EntryRule entries,
    ValidityRule validity,
    DeliveryRule delivery,
    RequestRule requests,
    RestartRule restart,
    TransferRule transfer,
    ViewChangeRule views,
    TentativeRule tentative,
    TuningRule tuning,
    ProgressRule progress,
    LeaseRule lease,
    EffectRule effects) {

  private static final Rules STANDARD =
      new Rules(
          QuorumRule.STANDARD,
          VotingRule.STANDARD,
          SelectionRule.STANDARD,
          EntryRule.STANDARD,
          ValidityRule.STANDARD,
          DeliveryRule.STANDARD,
          RequestRule.STANDARD,
          RestartRule.STANDARD,
          TransferRule.STANDARD,
          ViewChangeRule.STANDARD,
          TentativeRule.STANDARD,
          TuningRule.STANDARD,
          ProgressRule.STANDARD,
          LeaseRule.STANDARD);

  /** With the standard {@link EffectRule}. */
  public Rules(
      QuorumRule quorum,
      VotingRule voting,
      SelectionRule selection,
      EntryRule entries,
      ValidityRule validity,
      DeliveryRule delivery,
      RequestRule requests,
      RestartRule restart,
      TransferRule transfer,
      ViewChangeRule views,
      TentativeRule tentative,
      TuningRule tuning,
      ProgressRule progress,
      LeaseRule lease) {
    this(
        quorum,
        voting,
        selection,
        entries,
        validity,
        delivery,
        requests,
        restart,
        transfer,
        views,
        tentative,
        tuning,
        progress,
        lease,
        EffectRule.STANDARD);
  }

  /** With the standard {@link ProgressRule} and {@link LeaseRule}. */
  public Rules(
      QuorumRule quorum,
      VotingRule voting,
      SelectionRule selection,
      EntryRule entries,
      ValidityRule validity,
      DeliveryRule delivery,
      RequestRule requests,
      RestartRule restart,
      TransferRule transfer,
      ViewChangeRule views,
      TentativeRule tentative,
      TuningRule tuning) {
    this(
        quorum,
        voting,
        selection,
        entries,
        validity,
        delivery,
        requests,
        restart,
        transfer,
        views,
        tentative,
        tuning,
        ProgressRule.STANDARD,
        LeaseRule.STANDARD);
  }

  public static Rules standard() {
    return STANDARD;
  }

  /** These rules with {@link DeliveryRule#LEGACY}. */
  public Rules withLegacyDelivery() {
    return new Rules(
        quorum,
        voting,
        selection,
        entries,
        validity,
        DeliveryRule.LEGACY,
        requests,
        restart,
        transfer,
        views,
        tentative,
        tuning,
        progress,
        lease,
        effects);
  }
}
