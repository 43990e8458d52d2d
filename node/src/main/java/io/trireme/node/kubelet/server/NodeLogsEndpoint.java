package io.trireme.node.kubelet.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.html.HtmlEscapers;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.serving.TextReply;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * {@code /logs/PATH}: the files below the node's log directory, and queries for a service's log.
 * Pods such as log shippers can write there, so a symlink is followed only if its target is inside
 * too.
 */
record NodeLogsEndpoint(Path directory, SystemJournal journal) {
    private static final int CHUNK_BYTES = 32 * 1024;
    private static final int ENTRIES_MAX = 10_000;

    ApiReply reply(ApiRequest request, List<String> parameters) throws InterruptedException {
        if (!NodeLogQuery.isIn(request.query())) {
            return file(request, parameters);
        }
        try {
            var query = NodeLogQuery.parse(request.query());
            if (!String.join("", parameters).isEmpty()) {
                return TextReply.of(406, "path not allowed in query mode\n");
            }
            return query.file().isPresent()
                    ? file(
                            request,
                            Splitter.on('/').omitEmptyStrings().splitToList(query.file().get()))
                    : services(request, query);
        } catch (NodeLogQuery.InvalidException e) {
            return TextReply.of(e.status, e.getMessage() + "\n");
        }
    }

    /** Services that the journal does not know are looked for among the files. */
    private ApiReply services(ApiRequest request, NodeLogQuery query) throws InterruptedException {
        Set<String> known = journal.units();
        var units =
                query.services().stream()
                        .flatMap(NodeLogsEndpoint::units)
                        .filter(known::contains)
                        .toList();
        var inFiles =
                query.services().stream()
                        .filter(service -> units(service).noneMatch(known::contains))
                        .toList();
        return new ApiReply.Streaming(
                200,
                headers("text/plain"),
                sink -> {
                    if (!units.isEmpty()) {
                        journal.copy(units, query.filters(), sink);
                    }
                    for (String service : inFiles) {
                        if (query.filters().isEmpty()) {
                            copyFileOf(request, service, sink);
                        } else {
                            sink.write(
                                    "\noptions present and query resolved to log files for [%s]\ntry without specifying options\n"
                                            .formatted(service)
                                            .getBytes(UTF_8));
                        }
                    }
                });
    }

    /** Tools ask for the service {@code kubelet}, which is a part of the agent. */
    private static Stream<String> units(String service) {
        return service.equals("kubelet")
                ? Stream.of("kubelet.service", "trireme-agent.service")
                : Stream.of(service, service + ".service");
    }

    private void copyFileOf(ApiRequest request, String service, BodySink sink)
            throws IOException, InterruptedException {
        String log = service + ".log";
        for (var path : List.of(List.of(service), List.of(log), List.of(service, log))) {
            if (file(request, path) instanceof ApiReply.Streaming(_, _, var content)) {
                content.writeTo(sink);
                return;
            }
        }
        sink.write(("\nlog not found for " + service + "\n").getBytes(UTF_8));
    }

    private ApiReply file(ApiRequest request, List<String> parameters) {
        try {
            Path root = directory.toRealPath();
            Path target = root.resolve(String.join("/", parameters));
            if (parameters.contains("..") || !target.startsWith(root)) {
                return TextReply.pageNotFound();
            }
            Path real = target.toRealPath();
            if (real.startsWith(root) && Files.isDirectory(real)) {
                String last = request.path().substring(request.path().lastIndexOf('/') + 1);
                return list(root, real, last.isEmpty() ? "" : encode(last) + "/");
            }
            return real.startsWith(root) && Files.isRegularFile(real)
                    ? new ApiReply.Streaming(
                            200, headers("text/plain"), sink -> copy(root, real, sink))
                    : TextReply.pageNotFound();
        } catch (NoSuchFileException | InvalidPathException _) {
            return TextReply.pageNotFound();
        } catch (IOException e) {
            return TextReply.of(500, "cannot read the node's logs: " + e + "\n");
        }
    }

    private static ApiReply list(Path root, Path listed, String linkPrefix) throws IOException {
        var links = new TreeSet<String>();
        try (var entries = open(root, listed)) {
            for (Path entry : entries) {
                if (links.size() == ENTRIES_MAX) {
                    throw new IOException(
                            "the directory has more than " + ENTRIES_MAX + " entries");
                }
                String name = entry.getFileName().toString();
                String slash = Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS) ? "/" : "";
                links.add(
                        "<a href=\"%s\">%s</a>\n"
                                .formatted(
                                        linkPrefix + encode(name) + slash,
                                        HtmlEscapers.htmlEscaper().escape(name) + slash));
            }
        }
        String page = "<pre>\n" + String.join("", links) + "</pre>\n";
        return new ApiReply.Full(200, headers("text/html"), page.getBytes(UTF_8));
    }

    /** Ends at the file's size at the start, because a log can grow faster than it is sent. */
    private static void copy(Path root, Path file, BodySink sink) throws IOException {
        try (var parent = open(root, file.getParent());
                SeekableByteChannel channel =
                        parent.newByteChannel(
                                file.getFileName(),
                                Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS))) {
            var buffer = ByteBuffer.allocate(CHUNK_BYTES);
            long size = channel.size();
            while (channel.position() < size && channel.read(buffer.clear()) > 0) {
                sink.write(buffer.array(), buffer.position());
            }
        }
    }

    /** Opens a resolved path step by step, and fails if a part has become a symlink since. */
    @SuppressWarnings("StreamResourceLeak") // The caller closes it.
    private static SecureDirectoryStream<Path> open(Path root, Path below) throws IOException {
        var current = (SecureDirectoryStream<Path>) Files.newDirectoryStream(root);
        for (int i = root.getNameCount(); i < below.getNameCount(); i++) {
            try (var parent = current) {
                current = parent.newDirectoryStream(below.getName(i), LinkOption.NOFOLLOW_LINKS);
            }
        }
        return current;
    }

    private static String encode(String name) {
        return URLEncoder.encode(name, UTF_8).replace("+", "%20");
    }

    private static HttpHeaders headers(String type) {
        return HttpHeaders.of("Content-Type", type + "; charset=utf-8")
                .and("X-Content-Type-Options", "nosniff");
    }
}
