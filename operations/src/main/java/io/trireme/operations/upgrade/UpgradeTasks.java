package io.trireme.operations.upgrade;

/** The names of the upgrade's actions and of their arguments. */
public final class UpgradeTasks {
    // In a machine's own process.
    public static final String PREPARE = "upgrade-prepare";
    public static final String DISCARD = "upgrade-discard";
    public static final String SERVER = "upgrade-server";
    public static final String REVERT_SERVER = "upgrade-revert-server";
    public static final String AGENT = "upgrade-agent";
    public static final String REVERT_AGENT = "upgrade-revert-agent";
    public static final String CONFIRM = "upgrade-confirm";
    public static final String INSTALL = "upgrade-install";

    // The arguments of PREPARE.
    public static final String SHA256 = "sha256";
    public static final String BYTES = "bytes";
    public static final String FORMAT = "format";
    public static final String ROLLBACK_SECONDS = "rollback-seconds";

    /** If present, the task only starts the work. */
    public static final String BACKGROUND = "background";

    // In a server.
    static final String BACKUP = "upgrade-backup";
    static final String LEAD = "upgrade-lead";
    static final String CHECK = "upgrade-check";
    static final String RAISE = "upgrade-raise-version";

    private UpgradeTasks() {}
}
