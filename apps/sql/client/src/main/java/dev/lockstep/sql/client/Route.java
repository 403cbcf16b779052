package dev.lockstep.sql.client;

import org.jspecify.annotations.NullMarked;

/** The way of a client's transactions to the group. */
@NullMarked
record Route(ReplicatedSqlClient client, Group group, IdBlocks ids) {}
