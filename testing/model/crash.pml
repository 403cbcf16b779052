/*
 * Crash mode: view change, leader change and restart (docs/internals/model.md).
 *
 * Regencies run one after the other. Each has a synchronization phase and a voting phase.
 * A replica may install the regency and deliver instances below the target at any time, so the
 * model keeps only how much of that is durable. A WITHOUT_ macro removes one rule.
 */

#define F 0
#include "common.pml"

#define NOBODY 255

/* What survives a restart. A lock of the current regency is also an ACCEPT that was sent. */
typedef Disk {
  byte ld;
  bool promised; /* the current regency */
  byte lockedIn;
  bit lock
}

/* What a replica knows only until it restarts. */
typedef Memory {
  bool testified;
  bool proposed;
  bool promisedBeforeRestart;
  bool abdicated;
  byte ownSync
}

Disk disk[N];
Memory memory[N];

byte leader[2];   /* of each view, in this regency */
bool voting;      /* the phase of this regency */
byte stopData[N]; /* the leaders to which each replica sent its STOPDATA */
byte proposals;   /* the set of values that were proposed */

/* Scratch for a SYNC that is being made; 0 between steps. */
byte prefix;
byte senders;
byte outcomes;
hidden byte i, j, highest, accepts, restarted, swapped;

#define MAY_RESTART(p) HAS(restarting, p)
#define IS_LEADER(p) (leader[0] == p || leader[1] == p)
#define AWAITS_SYNC(p) (!voting && !memory[p].ownSync)

/* ---------------------------------------------------------------- the rules */

/* Regency.leadsInAnyOpenView and Regency.isMember: both views count while view 1 is pending. */
#define IS_STARTER(p, ld) (leader[VIEW((ld) + 1)] == p || ((ld) >= CHANGE && leader[1] == p))
#define IS_MEMBER(p, ld) (HAS(MEMBERS((ld) + 1), p) || ((ld) >= CHANGE && HAS(NEW, p)))

/* Voice.mayTestify, for a STOPDATA that reports `ld`. */
#define CAN_REPORT(p, ld) (IS_MEMBER(p, ld) && (!disk[p].lockedIn || (ld) >= VOTING_LD))

/* Testifier.recipients: a STOPDATA goes to one starter only. The model lets it be either. */
#ifdef WITHOUT_ONE_STARTER
/* The leaders still send to one, so that two SYNCs can differ in an entry, and so in prefix. */
#define RECIPIENTS(p, starter) (IS_LEADER(p) -> BIT(starter) : BIT(leader[0]) | BIT(leader[1]))
#else
#define RECIPIENTS(p, starter) BIT(starter)
#endif

/* Testifier: a restart brings no second STOPDATA for the same regency. */
#ifdef WITHOUT_ONE_TESTIMONY
#define MAY_TESTIFY(p) (disk[p].promised && !memory[p].testified)
#else
#define MAY_TESTIFY(p) (disk[p].promised && !memory[p].testified && !memory[p].promisedBeforeRestart)
#endif

/* SyncLeader: a SYNC waits for the leader's own promise, which forbids another after a restart. */
#ifdef WITHOUT_DURABLE_SYNC
#define MAY_SYNC(p) (!memory[p].promisedBeforeRestart)
#else
#define MAY_SYNC(p) (disk[p].promised && !memory[p].promisedBeforeRestart)
#endif

/* DurableLead: a proposal waits until the disk shows that this replica leads. */
#ifdef WITHOUT_DURABLE_VIEW
#define HAS_DURABLE_VIEW(p) true
#else
#define HAS_DURABLE_VIEW(p) (!VIEW(target) || disk[p].ld >= CHANGE)
#endif
#ifdef WITHOUT_DURABLE_PROMISE
#define HAS_DURABLE_PROMISE(p) true
#else
#define HAS_DURABLE_PROMISE(p) disk[p].promised
#endif

/* Whether a lower regency may have left locks in the target's view. */
#ifdef WITHOUT_BASE_REGENCY
#define MAY_HAVE_OLDER_LOCKS true
#else
#define MAY_HAVE_OLDER_LOCKS (base == ABOVE_BASE)
#endif

/* A replica accepts one SYNC per regency until it restarts: its own, or else any that was sent. */
#define SYNCS_FOR(p) (memory[p].ownSync -> memory[p].ownSync : syncs)

/* Voice.mayVote, and one vote per regency. */
#define MAY_VOTE(p) (voting && HAS(MEMBERS(target), p) && disk[p].lockedIn != NOW)

/* Voter.voteFixed and Voter.evaluate */
#define IS_VOTABLE(p, value) \
  ((SYNCS_FOR(p) & FIXED(value)) || \
   (HAS(proposals, value) && (SYNCS_FOR(p) & OPEN(disk[p].lockedIn))))

/* Proposer.maybePropose */
#define MAY_PROPOSE(p) \
  (MAY_VOTE(p) && leader[VIEW(target)] == p && !memory[p].proposed && !memory[p].abdicated && \
   HAS_DURABLE_VIEW(p) && HAS_DURABLE_PROMISE(p) && (SYNCS_FOR(p) & OPEN(false)))

/* ---------------------------------------------------------------- the steps of a replica */

/* CrashConsensus.vote. The vote's record follows the promise and decision t - W (rules 25, 26). */
inline vote(p, value) {
  printf("  %d accepts %c\n", p, 'v' + value);
  disk[p].lockedIn = NOW;
  disk[p].lock = value;
  disk[p].promised = true;
  disk[p].ld = (disk[p].ld < VOTING_LD -> VOTING_LD : disk[p].ld);
  accepts = 0;
  restarted = false;
  for (i : 0 .. N - 1) {
    if
    :: disk[i].lockedIn == NOW && disk[i].lock == value ->
       accepts = accepts | BIT(i);
       restarted = restarted || memory[i].promisedBeforeRestart
    :: else
    fi
  }
  if
  :: IS_QUORUM(accepts, MEMBERS(target)) -> decide(value, restarted)
  :: else
  fi
}

/* Proposer.propose. It writes no record, and the leader's own vote becomes durable later. */
inline propose(p, value) {
  printf("  %d proposes %c\n", p, 'v' + value);
  memory[p].proposed = true;
  proposals = proposals | BIT(value);
  if
  :: !MAY_RESTART(p) && IS_VOTABLE(p, value) -> vote(p, value)
  :: else
  fi
}

inline forget(p) {
  memory[p].testified = false;
  memory[p].proposed = false;
  memory[p].promisedBeforeRestart = false;
  memory[p].abdicated = false;
  memory[p].ownSync = 0
}

/* Replica.start */
inline restart(p) {
  printf("  %d RESTARTS\n", p);
  forget(p);
  memory[p].promisedBeforeRestart = disk[p].promised;
  memory[p].abdicated = disk[p].promised && IS_STARTER(p, disk[p].ld)
}

/* Testifier.send */
inline testify(p, starter) {
  printf("  %d sends STOPDATA to %d\n", p, starter);
  memory[p].testified = true;
  stopData[p] = stopData[p] | RECIPIENTS(p, starter)
}

/*
 * Chooses the prefix and the senders of a SYNC of leader p. A replica that does not restart sends
 * its one STOPDATA here, when a leader first uses it. All entries report the prefix as their ld:
 * a lower ld shows the same lock and counts for fewer quorums.
 */
#define HAS_SENT(q, starter) (HAS(stopData[q], starter) || (!stopData[q] && !MAY_RESTART(q)))

inline choose_entries(p) {
  select(prefix : 0 .. target - 1);
  do
  :: choice < N && leader[VIEW(prefix + 1)] == p ->
     if
     :: HAS_SENT(choice, p) && CAN_REPORT(choice, prefix) -> senders = senders | BIT(choice)
     :: true
     fi;
     choice++
  :: else -> break
  od;
  choice = 0
}

/* SelectionRule.evaluate and chooseCrash. Leaves `outcomes` empty if the entries are too few. */
inline evaluate() {
  highest = 0;
  for (i : 0 .. N - 1) {
    if
    :: HAS(senders, i) && disk[i].lockedIn > highest ->
       highest = disk[i].lockedIn;
       outcomes = FIXED(disk[i].lock)
    /* Between two locks of one regency, the order of arrival decides. */
    :: HAS(senders, i) && highest && disk[i].lockedIn == highest ->
       outcomes = outcomes | FIXED(disk[i].lock)
    :: else
    fi
  }
  if
  :: IS_QUORUM(senders, MEMBERS(prefix + 1)) && IS_QUORUM(senders, MEMBERS(prefix + WINDOW)) ->
     if
     :: target > prefix + WINDOW -> outcomes = (SPEAKS_FOR_TARGET(prefix) -> FREE : UNSETTLED)
     :: target == prefix + WINDOW && !highest -> outcomes = FREE
     /* If a later instance is bound, a free target becomes NOOP, for which either value stands. */
     :: target < prefix + WINDOW && !highest ->
        outcomes = FREE | (MAY_HAVE_OLDER_LOCKS -> FIXED(V) | FIXED(W) : 0)
     :: else
     fi
  :: else -> outcomes = 0
  fi
}

/* SyncLeader.maybeSync */
inline send_sync(p) {
  choose_entries(p);
  d_step { evaluate() }
  if
  :: outcomes & FREE -> memory[p].ownSync = FREE; printf("  %d sends SYNC: free\n", p)
  :: outcomes & UNSETTLED -> memory[p].ownSync = UNSETTLED; printf("  %d sends SYNC: view 0 only\n", p)
  :: outcomes & FIXED(V) -> memory[p].ownSync = FIXED(V); printf("  %d sends SYNC: fixes v\n", p)
  :: outcomes & FIXED(W) -> memory[p].ownSync = FIXED(W); printf("  %d sends SYNC: fixes w\n", p)
  :: else
  fi;
  d_step {
    for (i : 0 .. N - 1) {
      if
      :: outcomes && HAS(senders, i) ->
         printf("    with prefix %d and the entry of %d\n", prefix, i);
         stopData[i] = stopData[i] | RECIPIENTS(i, p)
      :: else
      fi
    }
    syncs = syncs | memory[p].ownSync;
    prefix = 0;
    senders = 0;
    outcomes = 0
  }
}

proctype Replica(byte p) {
  do
  :: atomic { IS_LEADER(p) && AWAITS_SYNC(p) && MAY_SYNC(p) -> send_sync(p) }
  :: d_step { MAY_PROPOSE(p) -> propose(p, V) }
  :: d_step { MAY_PROPOSE(p) -> propose(p, W) }
  :: d_step { MAY_VOTE(p) && IS_VOTABLE(p, V) -> vote(p, V) }
  :: d_step { MAY_VOTE(p) && IS_VOTABLE(p, W) -> vote(p, W) }

  /* Only a replica that may restart takes the remaining steps one at a time. */
  :: d_step { MAY_RESTART(p) && AWAITS_SYNC(p) && MAY_TESTIFY(p) -> testify(p, leader[0]) }
  :: d_step { MAY_RESTART(p) && AWAITS_SYNC(p) && MAY_TESTIFY(p) -> testify(p, leader[1]) }
  :: d_step {
       !disk[p].promised ->
       disk[p].promised = true;
       printf("  %d has its promise on disk\n", p)
     }
  :: d_step {
       IS_LEADER(p) && disk[p].ld + 1 < target ->
       disk[p].ld++;
       printf("  %d has decision %d on disk\n", p, disk[p].ld)
     }
  :: d_step { MAY_RESTART(p) -> restart(p) }
  od
}

/* ---------------------------------------------------------------- from regency to regency */

/* Any member may lead either view, which covers every leader order and every leader move. */
inline begin_regency() {
  choose_member(leader[0], OLD);
  choose_member(leader[1], NEW);
  choose_restarting(OLD | NEW);
  choose_base();
  d_step {
    printf("regency %d: %d leads view 0, %d leads view 1\n", regency, leader[0], leader[1]);
    for (i : 0 .. N - 1) {
      if
      :: MAY_RESTART(i) ->
         disk[i].ld = (disk[i].lockedIn -> VOTING_LD : 0);
         disk[i].promised = regency == 0
      :: else
      fi
    }
    skip
  }
}

/* Puts a replica into the state in which it can do most: up to date, and bound to no SYNC. */
inline settle(p) {
  restarting = restarting & ~BIT(p);
  forget(p);
  disk[p].ld = target - 1;
  disk[p].promised = true
}

/*
 * Drops what no later step reads, which merges states. From here on only the proposer's restart
 * matters: any other replica loses at most a vote that it never sent.
 */
inline begin_voting() {
  for (i : 0 .. N - 1) {
    stopData[i] = 0;
    memory[i].testified = false;
    if
    :: i != leader[VIEW(target)] -> settle(i)
    :: else
    fi
  }
  leader[1 - VIEW(target)] = (leader[0] == leader[1] -> leader[0] : NOBODY);
  voting = true
}

/* Symmetry: replicas that are members of the same views are renamed in the order of their locks. */
#define RANK(p) (2 * disk[p].lockedIn + disk[p].lock)

inline swap(a, b) {
  swapped = a;
  a = b;
  b = swapped
}

inline sort_replicas() {
  for (i : 0 .. N - 2) {
    for (j : i + 1 .. N - 1) {
      if
      :: ARE_ALIKE(i, j) && RANK(i) < RANK(j) ->
         printf("  (%d and %d swap names)\n", i, j);
         swap(disk[i].lockedIn, disk[j].lockedIn);
         swap(disk[i].lock, disk[j].lock)
      :: else
      fi
    }
  }
}

inline end_regency() {
  for (i : 0 .. N - 1) {
    settle(i)
  }
  sort_replicas();
  leader[0] = NOBODY;
  leader[1] = NOBODY;
  proposals = 0;
  voting = false;
  next_regency()
}

init {
  atomic {
    choose_target();
    d_step {
      for (i : 0 .. N - 1) {
        settle(i)
      }
      syncs = FREE /* regency 0 needs no SYNC */
    }
    begin_regency();
    d_step { begin_voting() }
    start_replicas(OLD | NEW)
  }
  do
  :: d_step { !voting && syncs -> begin_voting() }
  :: d_step { voting && NOW < REGENCIES -> end_regency() }
  :: atomic { leader[0] == NOBODY && leader[1] == NOBODY -> begin_regency() }
  od
}
