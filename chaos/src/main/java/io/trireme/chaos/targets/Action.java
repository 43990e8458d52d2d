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
    /** Runs {@code upgrade check}, stops the server in order, and starts the new build. */
    UPGRADE,
    /** Runs {@code upgrade finish}. */
    FINISH_UPGRADE,
    /** Renews the server's certificates. */
    RENEW_CERTIFICATES,
    /** Removes the server's member and data, and adds it again as a voter of the same name. */
    REPLACE_MEMBER,
    /** Writes a backup to this machine; see {@link Target#backUp}. */
    BACKUP;

    /** The name of the action's command in a target file. */
    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
