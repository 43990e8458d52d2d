package io.trireme.chaos.targets;

import java.util.Locale;

/** Something that a target may be able to do to one server or its machine. */
public enum Action {
    /** Ends the server's process with SIGKILL. */
    KILL,
    /** Starts the server after {@link #KILL}. It does nothing to one that runs. */
    START,
    /** Makes the server silent: its connections stay open, and nothing responds. */
    PARTITION,
    /** Undoes {@link #PARTITION}. */
    HEAL,
    /** Powers off the machine: the server, and the node with all pods. */
    KILL_MACHINE,
    /** Undoes {@link #KILL_MACHINE}. */
    START_MACHINE,
    /** Restarts the server once that is safe, as the new build if there is one. */
    UPGRADE,
    /** Runs {@code upgrade finish}. */
    FINISH_UPGRADE,
    /** Renews the server's certificates. */
    RENEW_CERTIFICATES,
    /** Removes the server's member and data, and adds it again as a voter of the same name. */
    REPLACE_MEMBER,
    /** Writes a backup to this machine; see {@link Target#backUp}. */
    BACKUP,
    /** Makes the server's disk finish no sync. */
    STALL_DISK,
    /** Makes each sync of the server's disk take about half a second. */
    SLOW_DISK,
    /** Undoes {@link #STALL_DISK} and {@link #SLOW_DISK}. */
    REPAIR_DISK,
    /** Drops the packets to the server's Raft port. The connections that it opens keep working. */
    BLOCK_PEER_PORT,
    /** Undoes {@link #BLOCK_PEER_PORT}. */
    UNBLOCK_PEER_PORT,
    /** Ends the server, and loses unsynced writes. Local servers all lose their power together. */
    CUT_POWER,
    /** Undoes {@link #CUT_POWER}, and starts the server. */
    RESTORE_POWER,
    /** Stops the agent of the machine's node with SIGSTOP, and nothing else. */
    PAUSE_AGENT,
    /** Undoes {@link #PAUSE_AGENT}. */
    RESUME_AGENT;

    /** The name of the action's command in a target file. */
    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
