/**
 * The state machine that Ratis' updater thread calls for each log entry ({@link
 * io.trireme.store.ratis.statemachine.StoreStateMachine}), the member's local state, and background
 * work: checkpoints, compaction and state hash comparison with other members.
 */
package io.trireme.store.ratis.statemachine;
