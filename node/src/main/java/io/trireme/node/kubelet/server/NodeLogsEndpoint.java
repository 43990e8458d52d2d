package io.trireme.node.kubelet.server;

import static java.nio.charset.StandardCharsets.UTF_8;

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

/**
 * {@code /logs/PATH}: the files below the node's log directory. Pods such as log shippers can write
 * there, so a symlink is followed only if its target is inside too.
 */
record NodeLogsEndpoint(Path directory) {
    private static final int CHUNK_BYTES = 32 * 1024;
    private static final int ENTRIES_MAX = 10_000;

    ApiReply reply(ApiRequest request, List<String> parameters) {
        if (request.query().has("query")) {
            return TextReply.of(400, "log queries are not supported; request a file by its path\n");
        }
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
