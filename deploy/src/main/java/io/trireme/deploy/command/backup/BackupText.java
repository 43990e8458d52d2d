package io.trireme.deploy.command.backup;

import io.trireme.protection.backup.RestorePoint;
import io.trireme.store.backup.BackupSummary;

import tools.jackson.databind.node.ObjectNode;

import java.io.PrintWriter;
import java.util.List;

/** What people are told of a backup. */
public final class BackupText {
    private BackupText() {}

    static void print(PrintWriter out, String name, RestorePoint point) {
        BackupSummary backup = point.summary();
        out.println(name + " is a valid backup of a cluster's store:");
        line(out, "cluster", backup.origin().clusterId());
        line(out, "made", backup.origin().createdAt() + " by " + backup.origin().createdBy());
        line(out, "revision", backup.revision().toString());
        line(out, "keys", Long.toString(backup.keys()));
        line(out, "leases", Long.toString(backup.leases()));
        line(out, "size", backup.sizeBytes() + " bytes");
        line(out, "sha256", backup.sha256());
        List<String> keys = point.neededKeys();
        line(
                out,
                "needs",
                keys.isEmpty()
                        ? "no encryption key"
                        : "the encryption key " + String.join(" and ", keys));
        if (!backup.origin().confirmed()) {
            out.println(
                    "It was taken without a quorum: writes that other members"
                            + " acknowledged may be missing.");
        }
    }

    /** Whether a command ends here, since it was only to say what it would make; says so. */
    static boolean ends(PrintWriter out, boolean dryRun) {
        if (dryRun) {
            out.println("Nothing was created (--dry-run).");
        }
        out.flush();
        return dryRun;
    }

    /** Adds the field {@code backup} to a command's JSON result. */
    static void put(ObjectNode result, RestorePoint point) {
        BackupSummary backup = point.summary();
        ObjectNode fields = result.putObject("backup");
        fields.put("clusterId", backup.origin().clusterId())
                .put("createdAt", backup.origin().createdAt().toString())
                .put("createdBy", backup.origin().createdBy())
                .put("confirmedByQuorum", backup.origin().confirmed())
                .put("revision", backup.revision().value())
                .put("keys", backup.keys())
                .put("leases", backup.leases())
                .put("sizeBytes", backup.sizeBytes())
                .put("sha256", backup.sha256());
        point.neededKeys().forEach(fields.putArray("encryptionKeys")::add);
    }

    public static void line(PrintWriter out, String what, String how) {
        out.printf("  %-10s %s%n", what, how);
    }
}
