package io.trireme.store.ratis.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.common.io.Durable;
import io.trireme.store.Members.Member;

import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A file with the members since an operator last changed them. It keeps the address of one that its
 * self-repair has removed, because a recovery can run there. One thread records; any may read.
 */
public final class RecentMembers {
    private static final Logger LOG = LoggerFactory.getLogger(RecentMembers.class);
    private static final String FILE = "recent-members";
    private static final Pattern LINE = Pattern.compile("(\\S+) (\\S+:\\d+) (\\d{1,9})");

    private volatile List<Seen> recorded;

    /**
     * @param changes the count of membership changes when the member was last listed
     */
    private record Seen(String id, String address, int changes) {
        static Seen of(RaftPeer peer) {
            return new Seen(peer.getId().toString(), peer.getAddress(), peer.getPriority());
        }

        static Seen of(Matcher line) {
            return new Seen(line.group(1), line.group(2), Integer.parseInt(line.group(3)));
        }

        String line() {
            return id + " " + address + " " + changes + "\n";
        }
    }

    /** Reads the file of a data directory. Damage to it does not prevent a start. */
    public RecentMembers(Path folder) {
        this.recorded =
                read(folder.resolve(FILE))
                        .lines()
                        .map(LINE::matcher)
                        .filter(Matcher::matches)
                        .map(Seen::of)
                        .toList();
    }

    /**
     * @param current empty if the member is stopping
     */
    public void record(DataFolder folder, Collection<RaftPeer> current) throws IOException {
        List<Seen> all = Stream.concat(current.stream().map(Seen::of), repairing(current)).toList();
        if (!current.isEmpty() && !all.equals(recorded)) {
            Durable.write(
                    folder.file(FILE), all.stream().map(Seen::line).collect(Collectors.joining()));
            recorded = all;
        }
    }

    /** Returns the members that their self-repair has removed, and has not added again. */
    public List<Member> removedByRepair(Collection<RaftPeer> current) {
        return repairing(current)
                .map(one -> new Member(one.id(), one.address(), Optional.empty(), false))
                .toList();
    }

    private Stream<Seen> repairing(Collection<RaftPeer> current) {
        int changes = StoredPeers.changes(current);
        List<String> ids = current.stream().map(peer -> peer.getId().toString()).toList();
        return recorded.stream()
                .filter(one -> !ids.contains(one.id()) && one.changes() < changes)
                .filter(one -> (changes - one.changes()) % StoredPeers.CHANGE_STEP == 0);
    }

    private static String read(Path file) {
        try {
            return Files.exists(file) ? Files.readString(file, ISO_8859_1) : "";
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("reason", e).log("cannot read the recent members");
            return "";
        }
    }
}
