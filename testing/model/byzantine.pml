/*
 * Byzantine mode, f = 1: view change, leader change and restart (docs/internals/model.md).
 *
 * FAULTY is the set of Byzantine replicas, at most one in each view. They WRITE and ACCEPT every
 * value and sign any entry. Every leader is treated as Byzantine too: it proposes both values and
 * gives each replica any valid SYNC. That covers every leader order and every leader move.
 * A WITHOUT_ macro removes one rule.
 */

#define F 1
#include "common.pml"

/* A replica's own votes at the target. */
typedef Votes {
  byte wroteIn[2]; /* the write set: the last regency of each value */
  byte lockedIn;
  bit lock
}

Votes memory[N];
Votes disk[N];

byte writes[2];  /* for each value, the correct replicas that sent WRITE in this regency */
byte accepts[2]; /* the same for ACCEPT */
byte restarted;  /* the replicas that restarted in this regency */
bool running;

/* Scratch for the search over all SYNCs. */
hidden byte i, j, prefix, senders, rows, forgedLock, forgedWrite, supporters, listed, bound;
hidden byte rowLockedIn[N], rowLock[N], rowWroteV[N], rowWroteW[N], boundIn, unlocked, valid;

#define VOTERS (MEMBERS(target) & ~FAULTY)
#define HAS_VOTED(votes) (votes.wroteIn[V] || votes.wroteIn[W] || votes.lockedIn)

/* ---------------------------------------------------------------- the rules */

/* SelectionRule.evaluate: each instance is settled by a quorum of its own view (trace F3). */
#ifdef WITHOUT_QUORUM_PER_VIEW
#define JUDGED_AS(t) (prefix + 1)
#else
#define JUDGED_AS(t) (t)
#endif

/* ByzantineConsensus.sendAcceptWhenReady: the lock is durable before ACCEPT leaves (rule 25). */
#ifdef WITHOUT_DURABLE_LOCK
#define LOCK_TO_ACCEPT(p) memory[p]
#else
#define LOCK_TO_ACCEPT(p) disk[p]
#endif

/* Voter.voteFixed and Voter.evaluate */
#define MAY_WRITE(p, value) \
  (running && memory[p].wroteIn[V] != NOW && memory[p].wroteIn[W] != NOW && \
   (syncs & (FIXED(value) | OPEN(HAS_VOTED(memory[p])))))

/* ByzantineConsensus.onWriteQuorum */
#define MAY_LOCK(p, value) \
  (running && memory[p].lockedIn != NOW && IS_QUORUM(writes[value] | FAULTY, MEMBERS(target)))

#define IS_DURABLE(p) \
  (disk[p].wroteIn[V] == memory[p].wroteIn[V] && disk[p].wroteIn[W] == memory[p].wroteIn[W] && \
   disk[p].lockedIn == memory[p].lockedIn)

/* ---------------------------------------------------------------- the steps of a replica */

inline copy(from, to) {
  to.wroteIn[V] = from.wroteIn[V];
  to.wroteIn[W] = from.wroteIn[W];
  to.lockedIn = from.lockedIn;
  to.lock = from.lock
}

/* Sends the votes whose records allow it. */
inline send_votes(p) {
  for (j : V .. W) {
    writes[j] = writes[j] | ((disk[p].wroteIn[j] == NOW) << p);
    if
    :: LOCK_TO_ACCEPT(p).lockedIn == NOW && LOCK_TO_ACCEPT(p).lock == j && !HAS(accepts[j], p) ->
       accepts[j] = accepts[j] | BIT(p);
       if
       :: IS_QUORUM(accepts[j] | FAULTY, MEMBERS(target)) -> decide(j, (accepts[j] & restarted))
       :: else
       fi
    :: else
    fi
  }
  skip
}

/* A replica that does not restart has each record on disk at once. */
inline persist(p) {
  if
  :: !HAS(restarting, p) -> copy(memory[p], disk[p])
  :: else
  fi;
  send_votes(p)
}

inline write(p, value) {
  printf("  %d writes %c\n", p, 'v' + value);
  memory[p].wroteIn[value] = NOW;
  persist(p)
}

inline take_lock(p, value) {
  printf("  %d locks %c\n", p, 'v' + value);
  memory[p].lockedIn = NOW;
  memory[p].lock = value;
  persist(p)
}

proctype Replica(byte p) {
  do
  :: d_step { MAY_WRITE(p, V) -> write(p, V) }
  :: d_step { MAY_WRITE(p, W) -> write(p, W) }
  :: d_step { MAY_LOCK(p, V) -> take_lock(p, V) }
  :: d_step { MAY_LOCK(p, W) -> take_lock(p, W) }
  :: d_step {
       !IS_DURABLE(p) ->
       printf("  %d has its votes on disk\n", p);
       copy(memory[p], disk[p]);
       send_votes(p)
     }
  :: d_step {
       HAS(restarting, p) ->
       printf("  %d RESTARTS\n", p);
       copy(disk[p], memory[p]);
       restarted = restarted | BIT(p)
     }
  od
}

/* ---------------------------------------------------------------- all valid SYNCs */

/*
 * The rows of the target. A Byzantine sender states any lock below this regency. In its write set
 * it lists one value in the latest regency, or nothing: a lower regency would certify less.
 */
inline fill_rows() {
  for (i : 0 .. N - 1) {
    if
    :: HAS(FAULTY, i) ->
       rowLockedIn[i] = (forgedLock + 1) / 2;
       rowLock[i] = forgedLock % 2;
       rowWroteV[i] = (forgedWrite == V -> regency : 0);
       rowWroteW[i] = (forgedWrite == W -> regency : 0)
    :: else ->
       rowLockedIn[i] = disk[i].lockedIn;
       rowLock[i] = disk[i].lock;
       rowWroteV[i] = disk[i].wroteIn[V];
       rowWroteW[i] = disk[i].wroteIn[W]
    fi
  }
}

/* SelectionRule.chooseByzantine and isCertified. Adds the result to `syncs`. */
inline choose() {
  bound = 0;
  boundIn = 0;
  unlocked = 0;
  for (i : 0 .. N - 1) {
    unlocked = unlocked | (!rowLockedIn[i] << i);
    if
    :: HAS(rows, i) && rowLockedIn[i] && rowLockedIn[i] >= boundIn ->
       supporters = 0;
       listed = 0;
       for (j : 0 .. N - 1) {
         supporters = supporters | ((rowLockedIn[j] < rowLockedIn[i] ||
             (rowLockedIn[j] == rowLockedIn[i] && rowLock[j] == rowLock[i])) << j);
         listed = listed | (((rowLockedIn[j] >= rowLockedIn[i] && rowLock[j] == rowLock[i]) ||
             (rowLock[i] == V -> rowWroteV[j] : rowWroteW[j]) >= rowLockedIn[i]) << j)
       }
       if
       :: IS_QUORUM(supporters & rows, MEMBERS(JUDGED_AS(target))) && COUNT(listed & rows) > F ->
          /* Between two locks of one regency, the leader's order of entries decides. */
          bound = (rowLockedIn[i] > boundIn -> 0 : bound) | FIXED(rowLock[i]);
          boundIn = rowLockedIn[i]
       :: else
       fi
    :: else
    fi
  }
  /* FREE lets a replica write either value, so it covers NOOP as well. */
  syncs = syncs | (!bound && IS_QUORUM(unlocked & rows, MEMBERS(JUDGED_AS(target))) -> FREE : bound)
}

/*
 * SelectionRule.evaluate over every prefix below the target and every set of senders. All entries
 * report the prefix as their ld: a lower ld would only take a row away, as a smaller set does.
 */
inline find_syncs() {
  for (prefix : 0 .. target - 1) {
    for (senders : 1 .. BIT(N) - 1) {
      valid = IS_QUORUM(senders, MEMBERS(prefix + 1)) &&
          IS_QUORUM(senders, MEMBERS(JUDGED_AS(prefix + WINDOW)));
      for (i : 0 .. N - 1) {
        valid = valid && !(HAS(senders, i) && HAS_VOTED(disk[i]) && prefix < VOTING_LD)
      }
      if
      :: valid && target > prefix + WINDOW ->
         syncs = syncs | (SPEAKS_FOR_TARGET(prefix) -> FREE : UNSETTLED)
      :: valid && target <= prefix + WINDOW ->
         rows = senders & MEMBERS(JUDGED_AS(target));
         for (forgedLock : 0 .. 2 * regency) {
           for (forgedWrite : V .. W + 1) {
             fill_rows();
             choose()
           }
         }
         skip
      :: else
      fi
    }
  }
  printf("regency %d: a SYNC can fix v: %d, fix w: %d, free: %d, settle view 0 only: %d\n",
      regency, HAS(syncs, V), HAS(syncs, W), (syncs & FREE) != 0, (syncs & UNSETTLED) != 0)
}

/* ---------------------------------------------------------------- from regency to regency */

/* Symmetry: correct replicas that are members of the same views are renamed in order of votes. */
#define RANK(p) \
  (((disk[p].lockedIn * 2 + disk[p].lock) * 16 + disk[p].wroteIn[V]) * 16 + disk[p].wroteIn[W])

inline sort_replicas() {
  for (i : 0 .. N - 2) {
    for (j : i + 1 .. N - 1) {
      if
      :: HAS(VOTERS, i) && HAS(VOTERS, j) && ARE_ALIKE(i, j) && RANK(i) < RANK(j) ->
         printf("  (%d and %d swap names)\n", i, j);
         copy(memory[i], disk[j]);
         copy(memory[j], disk[i]);
         copy(disk[i], memory[i]);
         copy(disk[j], memory[j])
      :: else
      fi
    }
  }
}

/* The promise of the next regency makes the remaining records durable (rule 25). */
inline end_regency() {
  for (i : 0 .. N - 1) {
    copy(memory[i], disk[i])
  }
  sort_replicas();
  writes[V] = 0;
  writes[W] = 0;
  accepts[V] = 0;
  accepts[W] = 0;
  restarted = 0;
  running = false;
  next_regency()
}

init {
  atomic {
    choose_target();
    syncs = FREE; /* regency 0 needs no SYNC */
    choose_base();
    choose_restarting(VOTERS);
    running = true;
    start_replicas(VOTERS)
  }
  do
  :: d_step { running && NOW < REGENCIES -> end_regency() }
  :: atomic {
       !running ->
       d_step { find_syncs() }
       choose_base();
       choose_restarting(VOTERS);
       running = true
     }
  od
}
