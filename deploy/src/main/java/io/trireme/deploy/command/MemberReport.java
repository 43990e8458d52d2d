package io.trireme.deploy.command;

import io.trireme.store.Members.Member;
import io.trireme.store.etcd.MembersClient.Listed;

import tools.jackson.databind.node.JsonNodeFactory;

import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;

/** The output of {@code store member}: sentences and a table, or one JSON document. */
record MemberReport(PrintWriter out, boolean json) {
    void say(String sentence) {
        if (!json) {
            out.println(sentence);
            out.flush();
        }
    }

    void list(List<Listed> members) {
        print(members, false);
    }

    /** Reports the quorum and the members after a change, or after its dry run. */
    void changed(List<Listed> before, List<Listed> after, boolean dryRun) {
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

    static long voters(List<Listed> members) {
        return members.stream().filter(listed -> !listed.member().learner()).count();
    }

    static String role(boolean learner) {
        return learner ? "learner" : "voter";
    }

    private static Optional<String> findId(Listed listed) {
        return listed.number() == MemberPreview.NO_ID
                ? Optional.empty()
                : Optional.of(Long.toHexString(listed.number()));
    }

    private void print(List<Listed> members, boolean dryRun) {
        if (json) {
            printJson(members, dryRun);
        } else {
            printTable(members);
        }
        out.flush();
    }

    private void printJson(List<Listed> members, boolean dryRun) {
        var root = JsonNodeFactory.instance.objectNode().put("dryRun", dryRun);
        var list = root.putArray("members");
        for (Listed listed : members) {
            Member member = listed.member();
            list.addObject()
                    .put("name", member.id())
                    .put("id", findId(listed).orElse(null))
                    .put("peer", member.address())
                    .put("clientUrl", member.clientUrl().orElse(null))
                    .put("learner", member.learner());
        }
        out.println(root.toPrettyString());
    }

    private void printTable(List<Listed> members) {
        String row = "%-16s  %-16s  %-22s  %-28s  %s%n";
        out.printf(row, "NAME", "ID", "PEER", "CLIENTS", "PART");
        for (Listed listed : members) {
            Member member = listed.member();
            out.printf(
                    row,
                    member.id(),
                    findId(listed).orElse("-"),
                    member.address(),
                    member.clientUrl().orElse("-"),
                    role(member.learner()));
        }
    }
}
