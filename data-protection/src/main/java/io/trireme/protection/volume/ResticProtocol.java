package io.trireme.protection.volume;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingInputStream;
import com.google.common.io.ByteStreams;
import com.google.common.io.Closeables;
import com.google.common.io.MoreFiles;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.BodyWriter;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.protection.archive.FileTree;
import io.trireme.serving.TextReply;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Version 2 of restic's REST protocol, for one repository. The files lie as in restic's own
 * directories and buckets, so stock restic reads them in place.
 */
record ResticProtocol(FileTree files, Repository repository, Access access) {
    private static final Logger log = LoggerFactory.getLogger(ResticProtocol.class);

    private static final Pattern PATH =
            Pattern.compile("(data|index|keys|locks|snapshots)/([0-9a-f]{64})?");
    private static final Pattern RANGE = Pattern.compile("bytes=(\\d{1,18})-(\\d{1,18})?");
    private static final String CONFIG = "config";

    /** A pack has 16 MiB, unless it holds the listing of a huge directory. */
    private static final long FILE_BYTES_MAX = 256 << 20;

    enum Access {
        READ,
        /** It cannot lose a copy. More keys could, because restic tries only twenty. */
        APPEND,
        ALL
    }

    private record Entry(String name, long size) {}

    /**
     * @param path within the repository
     */
    ApiReply handle(String method, String path, Optional<String> range, InputStream body) {
        Matcher parts = PATH.matcher(path);
        boolean named = parts.matches();
        if (!named && !path.isEmpty() && !path.equals(CONFIG)) {
            return TextReply.pageNotFound();
        }
        String type = named ? parts.group(1) : path;
        Optional<String> id = named ? Optional.ofNullable(parts.group(2)) : Optional.empty();
        if (!allows(method, type)) {
            return TextReply.of(403, "the repository does not allow this request");
        }
        try {
            if (path.isEmpty()) {
                return TextReply.of(200, "");
            } else if (named && id.isEmpty()) {
                return method.equals("GET") ? list(type) : TextReply.of(405, "");
            }
            String file =
                    repository.path()
                            + "/"
                            + (type.equals("data")
                                    ? "data/" + id.get().substring(0, 2) + "/" + id.get()
                                    : path);
            return switch (method) {
                case "POST" -> write(file, id, body);
                case "DELETE" -> {
                    files.delete(file);
                    yield TextReply.of(200, "");
                }
                default -> read(file, range, method.equals("HEAD"));
            };
        } catch (NoSuchFileException _) {
            return TextReply.pageNotFound();
        } catch (IOException e) {
            log.atWarn()
                    .addKeyValue("repository", repository.path())
                    .addKeyValue("reason", e.getMessage())
                    .log("cannot serve a volume's repository");
            // restic gives up at once on 507, and would otherwise hold its staged copy for long.
            return TextReply.of(method.equals("POST") ? 507 : 503, "the bucket has failed");
        }
    }

    private boolean allows(String method, String type) {
        return switch (method) {
            case "GET", "HEAD" -> true;
            case "POST" ->
                    access == Access.ALL
                            || (access == Access.APPEND
                                    && Set.of("data", "index", "locks", "snapshots")
                                            .contains(type));
            case "DELETE" ->
                    access == Access.ALL || (access == Access.APPEND && type.equals("locks"));
            default -> false;
        };
    }

    private ApiReply list(String type) throws IOException {
        List<Entry> entries =
                files.listBelow(repository.path() + "/" + type + "/").entrySet().stream()
                        .map(one -> new Entry(one.getKey().replaceFirst(".*/", ""), one.getValue()))
                        .toList();
        return new ApiReply.Full(
                200,
                HttpHeaders.of("Content-Type", "application/vnd.x.restic.rest.v2"),
                JsonMapper.shared().writeValueAsBytes(entries));
    }

    private ApiReply read(String file, Optional<String> range, boolean head) throws IOException {
        Matcher bounds = RANGE.matcher(range.orElse("bytes=0-"));
        if (!bounds.matches()) {
            return TextReply.of(416, "");
        }
        FileTree.Part part =
                files.read(
                        file,
                        Long.parseLong(bounds.group(1)),
                        Stream.ofNullable(bounds.group(2)).mapToLong(Long::parseLong).findFirst());
        if (head) {
            part.content().close();
        }
        return new ApiReply.Streaming(
                range.isPresent() ? 206 : 200,
                HttpHeaders.of("Content-Length", Long.toString(part.sizeBytes())),
                new BodyWriter() {
                    @Override
                    public void writeTo(BodySink sink) throws IOException {
                        try (InputStream in = part.content()) {
                            sink.transferFrom(in);
                        }
                    }

                    @Override
                    public void abandon() {
                        Closeables.closeQuietly(part.content());
                    }
                });
    }

    /** A file is named by its digest, so a write can replace a file only by the same content. */
    private ApiReply write(String file, Optional<String> id, InputStream body) throws IOException {
        Path spool = Files.createTempFile("trireme-volume-", "");
        try {
            var in =
                    new HashingInputStream(
                            Hashing.sha256(), ByteStreams.limit(body, FILE_BYTES_MAX));
            MoreFiles.asByteSink(spool).writeFrom(in);
            if (id.isPresent() && !in.hash().toString().equals(id.get())) {
                return TextReply.of(403, "the content is too large, or does not match its name");
            }
            files.write(file, MoreFiles.asByteSource(spool));
            return TextReply.of(200, "");
        } finally {
            Files.delete(spool);
        }
    }
}
