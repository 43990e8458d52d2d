package io.trireme.deploy.command.change;

import io.trireme.operations.members.StoreMember;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;

import java.io.PrintWriter;
import java.util.List;

/** The output of {@code store member}: sentences and a table, or one JSON document. */
record MemberReport(PrintWriter out, boolean json) {
    void say(String sentence) {
        if (!json) {
            out.println(sentence);
            out.flush();
        }
    }

    void list(List<StoreMember> members) {
        print(members, false);
    }

    /** Reports the quorum and the members after a change, or after its dry run. */
    void changed(List<StoreMember> before, List<StoreMember> after, boolean dryRun) {
        long was = voters(before);
        long is = voters(after);
        String votes =
                was == is
                        ? "Voting members: %d, quorum: %d (unchanged)."
                        : "Voting members: %d, quorum: %d (previously %d and %d).";
        say(
                (dryRun ? "After the change:\n" : "")
                        + votes.formatted(is, is / 2 + 1, was, was / 2 + 1));
        print(after, dryRun);
        if (dryRun) {
            say("Nothing was changed (--dry-run).");
        }
    }

    private static long voters(List<StoreMember> members) {
        return members.stream().filter(listed -> !listed.learner()).count();
    }

    static String role(boolean learner) {
        return learner ? "learner" : "voter";
    }

    private void print(List<StoreMember> members, boolean dryRun) {
        if (json) {
            printJson(members, dryRun);
        } else {
            printTable(members);
        }
        out.flush();
    }

    private void printJson(List<StoreMember> members, boolean dryRun) {
        var root = JsonNodeFactory.instance.objectNode().put("dryRun", dryRun);
        root.set("members", JsonMapper.shared().valueToTree(members));
        out.println(root.toPrettyString());
    }

    private void printTable(List<StoreMember> members) {
        String row = "%-16s  %-16s  %-22s  %-28s  %s%n";
        out.printf(row, "NAME", "ID", "PEER", "CLIENTS", "PART");
        for (StoreMember member : members) {
            out.printf(
                    row,
                    member.name(),
                    member.id(),
                    member.peer(),
                    member.clientUrl().orElse("-"),
                    role(member.learner()));
        }
    }
}
