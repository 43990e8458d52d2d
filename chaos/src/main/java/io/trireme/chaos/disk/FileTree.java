package io.trireme.chaos.disk;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The names of a file system, with no more durability than POSIX promises. A name is durable once
 * its directory is synced; syncing the file is not enough. Unsynced changes survive in any subset,
 * except that a rename is atomic, and a change needs the earlier changes of the same name.
 */
final class FileTree {
    private final Inode root = new Inode(Inode.DIRECTORY | 0700);

    /** Each element is one atomic change. */
    private final List<List<Edit>> unsynced = new ArrayList<>();

    /** A directory entry, which need not exist. */
    record Name(Inode directory, String entry) {
        boolean exists() {
            return directory.entries.containsKey(entry);
        }

        Inode inode() {
            return Objects.requireNonNull(directory.entries.get(entry), entry);
        }

        String path() {
            return directory.path() + entry;
        }
    }

    /** A null inode stands for no entry. */
    private record Edit(Name name, Inode before, Inode after) {
        void applyTo(Map<String, Inode> entries) {
            entries.compute(name.entry(), (_, _) -> after);
        }

        boolean followsSynced() {
            return Objects.equals(name.directory().syncedEntries.get(name.entry()), before);
        }

        void persist() {
            applyTo(name.directory().syncedEntries);
        }
    }

    Inode root() {
        return root;
    }

    void link(Name name, Inode inode) {
        unsynced.add(List.of(edit(name, inode)));
    }

    void unlink(Name name) {
        unsynced.add(List.of(edit(name, null)));
    }

    void rename(Name from, Name to) {
        unsynced.add(List.of(edit(to, from.inode()), edit(from, null)));
    }

    private static Edit edit(Name name, Inode after) {
        var edit = new Edit(name, name.directory().entries.get(name.entry()), after);
        edit.applyTo(name.directory().entries);
        if (edit.before() != null) {
            edit.before().links--;
        }
        if (after != null) {
            after.linkedAs(name.directory(), name.entry());
        }
        return edit;
    }

    void sync(Inode inode) {
        if (!inode.isDirectory()) {
            inode.content.sync();
            return;
        }
        // A rename between directories takes the earlier changes of both its names with it.
        Set<Name> needed = new HashSet<>();
        List<Edit> due = new ArrayList<>();
        for (int i = unsynced.size() - 1; i >= 0; i--) {
            List<Name> names = unsynced.get(i).stream().map(Edit::name).toList();
            if (names.stream()
                    .anyMatch(name -> name.directory().equals(inode) || needed.contains(name))) {
                needed.addAll(names);
                due.addAll(unsynced.remove(i));
            }
        }
        due.reversed().forEach(Edit::persist);
    }

    /**
     * @param survives decides about each unsynced change, in an order that the operations determine
     */
    void losePower(BooleanSupplier survives) {
        for (List<Edit> change : unsynced) {
            if (survives.getAsBoolean() && change.stream().allMatch(Edit::followsSynced)) {
                change.forEach(Edit::persist);
            }
        }
        unsynced.clear();
        revert(root, survives, new HashSet<>());
    }

    private static void revert(Inode inode, BooleanSupplier survives, Set<Inode> reverted) {
        if (!reverted.add(inode)) {
            return;
        }
        inode.links = 0;
        inode.content.losePower(survives);
        inode.entries.clear();
        inode.entries.putAll(inode.syncedEntries);
        inode.entries.forEach((name, child) -> {
            revert(child, survives, reverted);
            child.linkedAs(inode, name);
        });
    }
}
