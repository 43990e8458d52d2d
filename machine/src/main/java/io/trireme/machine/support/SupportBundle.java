package io.trireme.machine.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.TriremeRelease;
import io.trireme.node.task.Deadline;
import io.trireme.protection.backup.NewFile;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** The writer of the archive. It reads a few items at a time, so one that hangs stops no other. */
public final class SupportBundle {
    public static final String INDEX = "index.txt";

    private static final long BYTES_MAX = 64 << 20;
    private static final int READERS = 4;

    private final Duration timeout;
    private final long bytesMax;

    public SupportBundle(Duration timeout) {
        this(timeout, BYTES_MAX);
    }

    SupportBundle(Duration timeout, long bytesMax) {
        this.timeout = timeout;
        this.bytesMax = bytesMax;
    }

    /**
     * The result of a run.
     *
     * @param missing the reason for each item that is not in the archive
     */
    public record Report(
            String file, SortedSet<String> collected, SortedMap<String, String> missing) {}

    /**
     * Writes a new zip file that only its owner can read.
     *
     * @param items read in this order, so the last are dropped at a limit
     */
    public Report write(Path target, List<BundleItem> items) throws IOException {
        try (var file = NewFile.begin(target)) {
            var report = new Report(file.target().toString(), new TreeSet<>(), new TreeMap<>());
            file.write(out -> {
                var zip = new ZipOutputStream(out);
                collect(items, zip, report);
                add(zip, INDEX, index(report).getBytes(UTF_8));
                zip.finish();
            });
            file.keep();
            return report;
        }
    }

    private void collect(List<BundleItem> items, ZipOutputStream zip, Report report)
            throws IOException {
        var deadline = Deadline.in(timeout);
        // Daemon threads that nobody joins: a read from a stalled disk cannot be interrupted.
        var readers =
                Executors.newFixedThreadPool(
                        READERS, Thread.ofPlatform().name("bundle-", 0).daemon().factory());
        var results = new ExecutorCompletionService<byte[]>(readers);
        var pending = new IdentityHashMap<Future<byte[]>, String>();
        items.forEach(item -> pending.put(results.submit(() -> read(item)), item.name()));
        try {
            long bytesLeft = bytesMax;
            while (!pending.isEmpty() && !deadline.passed()) {
                var done = results.poll(deadline.left().toNanos(), TimeUnit.NANOSECONDS);
                if (done == null) {
                    break;
                }
                String name = pending.remove(done);
                if (done.state() == Future.State.FAILED) {
                    report.missing().put(name, reason(done.exceptionNow()));
                } else if (done.resultNow().length > bytesLeft) {
                    report.missing().put(name, "the bundle is limited to " + bytesMax + " bytes");
                } else {
                    bytesLeft -= done.resultNow().length;
                    add(zip, name, done.resultNow());
                    report.collected().add(name);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            readers.shutdownNow();
        }
        pending.values().forEach(name -> report.missing().put(name, "not read within --timeout"));
    }

    private static byte[] read(BundleItem item) throws IOException, InterruptedException {
        String text = item.source().read();
        if (text.length() > BundleItem.BYTES_MAX) {
            text =
                    text.substring(0, text.lastIndexOf('\n', BundleItem.BYTES_MAX) + 1)
                            + "[later lines omitted]\n";
        }
        return Redactor.redact(text).getBytes(UTF_8);
    }

    /** Only the first line: a parser's message goes on to quote its input. */
    private static String reason(Throwable failure) {
        boolean needsType = failure.getMessage() == null || failure instanceof FileSystemException;
        return Redactor.redact(needsType ? failure.toString() : failure.getMessage())
                .lines()
                .findFirst()
                .orElse("");
    }

    private static String index(Report report) {
        var text = new StringBuilder("Trireme " + TriremeRelease.VERSION + "\n\nCollected:\n");
        report.collected().forEach(name -> text.append("  " + name + "\n"));
        text.append("\nMissing:\n");
        report.missing().forEach((name, why) -> text.append("  " + name + ": " + why + "\n"));
        return text.toString();
    }

    private static void add(ZipOutputStream zip, String name, byte[] content) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(content);
        zip.closeEntry();
    }
}
