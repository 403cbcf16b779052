/*
 * Views, quorums and the checked property, shared by both models (docs/internals/model.md).
 *
 * Instance CHANGE decides the change from view 0 to view 1. One instance, the target, is
 * contested by the values V and W. Every instance below it counts as decided.
 *
 * Parameters, set by testing/model/check:
 *   OLD, NEW    members of view 0 and view 1, as bit sets of replica ids
 *   N           number of replica ids
 *   WINDOW      the window W
 *   REGENCIES   regencies 0 to REGENCIES - 1 are searched
 *   RESTARTS    how many replicas may restart in each regency, each any number of times
 *   F           faults that quorums allow for: 0 in crash mode, 1 in Byzantine mode
 */

#if N > 6 || REGENCIES > 15
#error the models hold at most 6 replicas and 15 regencies
#endif

#define CHANGE 1
#define FIRST (CHANGE + WINDOW) /* first instance of view 1 (rule 32) */

#define V 0
#define W 1

#define BIT(i) (1 << (i))
#define HAS(set, i) (((set) >> (i)) & 1)
#define COUNT(set) \
  (HAS(set, 0) + HAS(set, 1) + HAS(set, 2) + HAS(set, 3) + HAS(set, 4) + HAS(set, 5))

#define VIEW(t) ((t) >= FIRST)
#define MEMBERS(t) (VIEW(t) -> NEW : OLD)
#define ARE_ALIKE(p, q) (HAS(OLD, p) == HAS(OLD, q) && HAS(NEW, p) == HAS(NEW, q))

/* QuorumRule, with equal weights. */
#define IS_QUORUM(set, members) (2 * COUNT((set) & (members)) > COUNT(members) + F)

/* Regency.speaksFor, for the view of the target. */
#define SPEAKS_FOR_TARGET(prefix) (VIEW((prefix) + WINDOW) >= VIEW(target))

/* Rules 20 and 26: a replica that voted at the target has durably delivered this instance. */
#define VOTING_LD (target > WINDOW -> target - WINDOW : 0)

/* What a SYNC means for the target. These are bits, so that a byte holds a set of them. */
#define FIXED(value) BIT(value) /* bound, or NOOP */
#define FREE 4                  /* open for a fresh proposal */
#define UNSETTLED 8             /* the SYNC settles no instance of the target's view */

/* Votes store their regency plus one, so that 0 means "no vote". */
#define NOW (regency + 1)

/* How the current regency compares with View.regencyBase of the target's view. */
#define BELOW_BASE 0
#define AT_BASE 1
#define ABOVE_BASE 2

/*
 * VotingRule.admits: the SYNCs under which a replica takes a fresh proposal. Only the base regency of a
 * view needs no SYNC from a quorum of that view, and no lower regency votes in it. The code asks
 * the same of every vote, which can only remove runs.
 */
#if defined(WITHOUT_ADMISSION)
#define OPEN(hasVoted) (FREE | UNSETTLED)
#elif defined(WITHOUT_BASE_REGENCY)
#define OPEN(hasVoted) (hasVoted -> FREE : FREE | UNSETTLED)
#else
#define OPEN(hasVoted) (base == AT_BASE -> FREE | UNSETTLED : (base == ABOVE_BASE -> FREE : 0))
#endif

byte target;
byte regency;
byte base;
byte restarting;     /* the replicas that may restart in this regency */
byte syncs;          /* the meanings of the SYNCs of this regency */
byte decided;        /* the values that had a quorum of ACCEPTs in any regency */
bool decidedEarlier; /* one of them had it before this regency */

byte choice; /* scratch for a nondeterministic choice; 0 between steps */

inline start_replicas(set) {
  do
  :: choice < N && HAS(set, choice) -> run Replica(choice); choice++
  :: choice < N && !HAS(set, choice) -> choice++
  :: else -> break
  od;
  choice = 0
}

inline next_regency() {
  restarting = 0;
  syncs = 0;
  decidedEarlier = decided != 0;
  regency++
}

inline choose_target() {
  select(target : CHANGE .. FIRST + WINDOW - 1);
  printf("target: instance %d, in view %d\n", target, VIEW(target))
}

/* The change may have been proposed in any regency. The base of view 0 is regency 0. */
inline choose_base() {
  if
  :: base == BELOW_BASE && VIEW(target)
  :: base == BELOW_BASE -> base = AT_BASE
  :: else -> base = ABOVE_BASE
  fi
}

/* Adds one of the candidates to the restarting replicas, RESTARTS times. */
inline choose_restarting(candidates) {
  restarting = 0;
  do
  :: COUNT(restarting) < RESTARTS && restarting != (candidates) ->
     choose_member(choice, (candidates) & ~restarting);
     restarting = restarting | BIT(choice)
  :: else -> break
  od;
  choice = 0
}

inline choose_member(result, set) {
  if
  :: HAS(set, 0) -> result = 0
  :: HAS(set, 1) -> result = 1
  :: HAS(set, 2) -> result = 2
  :: HAS(set, 3) -> result = 3
  :: HAS(set, 4) -> result = 4
  :: HAS(set, 5) -> result = 5
  fi
}

/* Reports, once per search, that a situation is reachable. testing/model/check requires each report. */
c_decl {
  \#define REPORT(name) { static int seen; if (!seen) { seen = 1; printf("reached: " name "\n"); } }
}

/* A quorum sent ACCEPT for the value. `afterRestart`: one of them restarted in this regency. */
inline decide(value, afterRestart) {
  printf("  value %c is DECIDED\n", 'v' + value);
  decided = decided | BIT(value);
  assert(decided != (BIT(V) | BIT(W)));
  if
  :: VIEW(target) && regency == 0 -> c_code { REPORT("handover") }
  :: VIEW(target) && regency > 0 && afterRestart -> c_code { REPORT("restart") }
  :: VIEW(target) && regency > 0 && !afterRestart && decidedEarlier -> c_code { REPORT("redecision") }
  :: VIEW(target) && regency > 0 && !afterRestart && !decidedEarlier -> c_code { REPORT("leader-change") }
  :: else
  fi
}
