package io.trireme.protection.archive;

import io.trireme.apiserver.registry.object.Author;
import io.trireme.protection.encryption.PastKeys;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The history in a server's own archive. */
final class LocalHistory implements ChangeHistory {
    /** Returns the catalog once it has every acknowledged write. */
    interface Current {
        Catalog await() throws IOException;
    }

    private interface BlockReader {
        List<ArchivedChange> read(SegmentReader atBlock, KeyRange keys) throws IOException;
    }

    /** Ends the reading of a backup early. */
    private static final class StopException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        StopException() {
            super(null, null, false, false);
        }
    }

    private final LocalArchive files;
    private final Current current;
    private final Supplier<PastKeys> pastKeys;

    LocalHistory(LocalArchive files, Current current, Supplier<PastKeys> pastKeys) {
        this.files = files;
        this.current = current;
        this.pastKeys = pastKeys;
    }

    @Override
    public List<Span> spans() throws IOException {
        return current.await().spans();
    }

    @Override
    public void changes(KeyRange keys, Instant since, Predicate<Change> visitor)
            throws IOException {
        Catalog catalog = current.await();
        var decrypter = new Decrypter(catalog);
        try {
            visit(
                    catalog,
                    keys,
                    since,
                    one ->
                            visitor.test(
                                    new Change(
                                            one.key(),
                                            one.revision(),
                                            one.time(),
                                            one.entry().map(decrypter::decrypt),
                                            one.author())));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void visit(Catalog catalog, KeyRange keys, Instant since, Predicate<Change> visitor)
            throws IOException {
        for (Catalog.Chain chain : catalog.chains()) {
            if (!visit(
                    chain,
                    keys,
                    since,
                    LocalHistory::withAuthors,
                    one -> visitor.test(one.change()))) {
                return;
            }
        }
    }

    /** A transaction is never split between blocks, so a change's author is in its block. */
    private static List<ArchivedChange> withAuthors(SegmentReader atBlock, KeyRange keys)
            throws IOException {
        List<ArchivedChange> changes = atBlock.changes(keys);
        if (changes.isEmpty()) {
            return changes;
        }
        var authors = new HashMap<Long, Bytes>();
        for (ArchivedChange record : atBlock.changes(KeyRange.single(Author.KEY))) {
            record.change()
                    .entry()
                    .ifPresent(entry -> authors.put(record.revision(), entry.value()));
        }
        return changes.stream()
                .map(one ->
                        authors.containsKey(one.revision())
                                ? new ArchivedChange(
                                        one.change().by(Author.parse(authors.get(one.revision()))),
                                        one.leaseSeconds())
                                : one)
                .toList();
    }

    /** Visits the changes after a chain's full backup; false if the visitor stopped. */
    private boolean visit(
            Catalog.Chain chain,
            KeyRange keys,
            Instant since,
            BlockReader blocks,
            Predicate<ArchivedChange> visitor)
            throws IOException {
        long position = chain.full().last();
        for (ArchiveFile segment : chain.segments()) {
            if (!segment.time().isBefore(since)) {
                try (SegmentReader reader = files.read(segment)) {
                    while (reader.next()) {
                        if (reader.block().last() <= position
                                || reader.block().time().isBefore(since)) {
                            continue;
                        }
                        for (ArchivedChange one : blocks.read(reader, keys)) {
                            if (one.revision() > position
                                    && !one.change().time().isBefore(since)
                                    && !visitor.test(one)) {
                                return false;
                            }
                        }
                    }
                }
            }
            position = segment.last();
        }
        return true;
    }

    @Override
    public void state(KeyRange keys, Revision revision, Predicate<KeyValue> visitor)
            throws IOException {
        Catalog catalog = current.await();
        var decrypter = new Decrypter(catalog);
        visitState(
                catalog, keys, revision.value(), entry -> visitor.test(decrypter.decrypt(entry)));
    }

    private void visitState(
            Catalog catalog, KeyRange keys, long revision, Predicate<KeyValue> visitor)
            throws IOException {
        Catalog.Chain chain =
                catalog.findChain(full -> full.last() <= revision)
                        .filter(found -> found.end().last() >= revision)
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "the archive does not cover revision " + revision))
                        .until(file -> file.last() >= revision);
        Consumer<KeyValue> out =
                entry -> {
                    if (keys.contains(entry.key())
                            ? !visitor.test(entry)
                            : entry.key().compareTo(keys.start()) > 0) {
                        throw new StopException();
                    }
                };
        try (var overlay = new Overlay(files.directory())) {
            visit(
                    chain,
                    keys,
                    Instant.MIN,
                    SegmentReader::changes,
                    one -> one.revision() <= revision && add(overlay, one));
            FullBackup.read(
                    chain.full().name(),
                    Files.newInputStream(files.path(chain.full())),
                    (FullBackup.Keys) old -> overlay.merge(old, out));
            overlay.finish(out);
        } catch (StopException _) {
            // The visitor has all that it wants.
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static boolean add(Overlay overlay, ArchivedChange change) {
        try {
            overlay.add(change);
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Decrypts for one call. It looks for retired keys only when a value needs one. */
    private final class Decrypter {
        private final Catalog catalog;
        private final PastKeys keys = pastKeys.get();
        private final Iterator<Catalog.Chain> unsearched;
        private boolean changesSearched;

        Decrypter(Catalog catalog) {
            this.catalog = catalog;
            this.unsearched = catalog.chains().iterator();
        }

        KeyValue decrypt(KeyValue entry) {
            Optional<Bytes> plain = keys.findPlain(entry);
            while (plain.isEmpty() && searchMore()) {
                plain = keys.findPlain(entry);
            }
            return new KeyValue(
                    entry.key(),
                    plain.orElseGet(() -> keys.placeholder(entry)),
                    entry.created(),
                    entry.modified(),
                    entry.version(),
                    entry.lease());
        }

        /** A rotation's keyring has the old keys too. One in a gap leaves them in a full backup. */
        private boolean searchMore() {
            KeyRange keyring = KeyRange.single(PastKeys.KEYRING);
            try {
                if (!changesSearched) {
                    changesSearched = true;
                    visit(
                            catalog,
                            keyring,
                            Instant.MIN,
                            change -> change.entry().map(this::learn).orElse(true));
                    return true;
                }
                if (unsearched.hasNext()) {
                    visitState(catalog, keyring, unsearched.next().full().last(), this::learn);
                    return true;
                }
                return false;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private boolean learn(KeyValue keyring) {
            keys.add(keyring);
            return true;
        }
    }
}
