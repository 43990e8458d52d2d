/**
 * The checks that keep a member from continuing another history than its own
 * (docs/decisions/history.md). They run before the member starts, on the threads of peer calls, and
 * in a maintenance loop. A member stops only on an elected leader's entries, or on responses from
 * its members' recorded addresses.
 */
package io.trireme.store.ratis.history;
