package io.trireme.protection.archive;

import com.google.common.io.ByteSource;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.ConfigException;
import io.trireme.protection.volume.VolumeTask.Part;

import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** A prefix in a bucket. Each file is one request, so an interrupted upload leaves nothing. */
final class S3Storage implements Storage, FileTree {
    /** An upload may take this long, and a second more for each {@link #BYTES_PER_SECOND_MIN}. */
    private static final Duration UPLOAD_LIMIT = Duration.ofSeconds(20);

    private static final long BYTES_PER_SECOND_MIN = 100 << 10;

    /** An upload up to this size fits the socket buffers. */
    private static final long BUFFERED_BYTES = 64 << 10;

    /** A command waits 20 s for the plan that includes the check of a bucket. */
    private static final Duration CHECK_LIMIT = Duration.ofSeconds(8);

    private final S3Client client;
    private final ArchiveUrl.S3 url;
    private volatile boolean keepsDeletedFiles;

    private S3Storage(S3Client client, ArchiveUrl.S3 url) {
        this.client = client;
        this.url = url;
    }

    static S3Storage open(ArchiveUrl.S3 url) throws IOException {
        try {
            return new S3Storage(S3Clients.create(url), url);
        } catch (SdkException e) {
            throw failure(url, e);
        }
    }

    /**
     * Uses each right that the archive needs, on a small file of its own.
     *
     * @throws ConfigException with the request that failed and the bucket's reason
     */
    static void validate(ArchiveUrl.S3 url) {
        String name = "write-test-" + UUID.randomUUID();
        String action = "list";
        try (S3Storage storage = open(url)) {
            storage.requireListable();
            action = "write to";
            storage.write(name, 1, () -> new ByteArrayInputStream(new byte[1]));
            action = "read from";
            try (Closeable _ = () -> storage.delete(name);
                    InputStream in = storage.read(name)) {
                in.skipNBytes(1);
                action = "delete from";
            }
        } catch (IOException e) {
            throw new ConfigException(
                    "archive-url: cannot %s the bucket: %s".formatted(action, e.getMessage()), e);
        }
    }

    private void requireListable() throws IOException {
        try {
            client.listObjectsV2(request ->
                    request.bucket(url.bucket())
                            .prefix(url.prefix())
                            .delimiter("/")
                            .maxKeys(1)
                            .overrideConfiguration(more -> more.apiCallTimeout(CHECK_LIMIT)));
        } catch (SdkException e) {
            throw failure(url, e);
        }
    }

    @Override
    public void list(String after, Visitor visitor) throws IOException {
        try {
            for (ListObjectsV2Response page : pages(after)) {
                for (S3Object object : page.contents()) {
                    if (!visitor.visit(
                            object.key().substring(url.prefix().length()), object.size())) {
                        return;
                    }
                }
            }
        } catch (SdkException e) {
            throw failure(url, e);
        }
    }

    @Override
    public Optional<String> findLaterSegment(String after) throws IOException {
        try {
            return client
                    .listObjectsV2(request ->
                            request.bucket(url.bucket())
                                    .prefix(url.prefix())
                                    .delimiter("/")
                                    .startAfter(url.prefix() + after)
                                    .maxKeys(2))
                    .contents()
                    .reversed()
                    .stream()
                    .map(object -> object.key().substring(url.prefix().length()))
                    .filter(ArchiveFile::isClosedSegment)
                    .findFirst();
        } catch (SdkException e) {
            throw failure(url, e);
        }
    }

    @Override
    public List<String> directories() throws IOException {
        var names = new ArrayList<String>();
        try {
            for (ListObjectsV2Response page : pages("")) {
                for (CommonPrefix common : page.commonPrefixes()) {
                    names.add(
                            common.prefix()
                                    .substring(
                                            url.prefix().length(), common.prefix().length() - 1));
                }
            }
            return names;
        } catch (SdkException e) {
            throw failure(url, e);
        }
    }

    private Iterable<ListObjectsV2Response> pages(String after) {
        return client.listObjectsV2Paginator(request ->
                request.bucket(url.bucket())
                        .prefix(url.prefix())
                        .delimiter("/")
                        .startAfter(after.isEmpty() ? null : url.prefix() + after));
    }

    @Override
    public InputStream read(String name) throws IOException {
        try {
            return client.getObject(
                    request -> request.bucket(url.bucket()).key(url.prefix() + name));
        } catch (NoSuchKeyException _) {
            throw new NoSuchFileException(name);
        } catch (SdkException e) {
            throw failure(url, e);
        }
    }

    @Override
    public SortedMap<String, Long> listBelow(String directory) throws IOException {
        String prefix = url.prefix() + directory;
        var sizes = new TreeMap<String, Long>();
        try {
            client.listObjectsV2Paginator(request -> request.bucket(url.bucket()).prefix(prefix))
                    .contents()
                    .forEach(one -> sizes.put(one.key().substring(prefix.length()), one.size()));
            return sizes;
        } catch (SdkException e) {
            throw failure(url, e);
        }
    }

    @Override
    public Part read(String name, long first, OptionalLong last) throws IOException {
        String range = "bytes=" + first + "-" + (last.isPresent() ? last.getAsLong() : "");
        try {
            var content =
                    client.getObject(request ->
                            request.bucket(url.bucket())
                                    .key(url.prefix() + name)
                                    .range(first == 0 && last.isEmpty() ? null : range));
            return new Part(content, content.response().contentLength());
        } catch (NoSuchKeyException _) {
            throw new NoSuchFileException(name);
        } catch (SdkException e) {
            throw failure(url, e);
        }
    }

    @Override
    public void write(String name, ByteSource content) throws IOException {
        write(name, content.size(), content::openStream);
    }

    @Override
    public void write(String name, long sizeBytes, Content content) throws IOException {
        Duration limit = UPLOAD_LIMIT.plusSeconds(sizeBytes / BYTES_PER_SECOND_MIN);
        String md5 = md5(content);
        var opened = new ArrayList<InputStream>();
        try {
            client.putObject(
                    request ->
                            request.bucket(url.bucket())
                                    .key(url.prefix() + name)
                                    .contentMD5(md5)
                                    .overrideConfiguration(more -> more.apiCallTimeout(limit)),
                    RequestBody.fromContentProvider(
                            () -> open(content, opened), sizeBytes, "application/octet-stream"));

        } catch (SdkException | UncheckedIOException e) {
            if (e instanceof SdkClientException && sizeBytes > BUFFERED_BYTES) {
                // A server that rejects an upload early closes the connection, and its response
                // is lost. A request without a body gets the reason.
                requireListable();
            }
            throw failure(url, e);
        } finally {
            for (InputStream stream : opened) {
                stream.close();
            }
        }
    }

    /** AWS rejects an upload without a digest if the bucket has a default Object Lock retention. */
    private static String md5(Content content) throws IOException {
        try (InputStream in = content.open()) {
            return Md5Utils.md5AsBase64(in);
        }
    }

    private static InputStream open(Content content, List<InputStream> opened) {
        try {
            opened.add(content.open());
            return opened.getLast();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            var response =
                    client.deleteObject(
                            request -> request.bucket(url.bucket()).key(url.prefix() + name));
            keepsDeletedFiles = Boolean.TRUE.equals(response.deleteMarker());
        } catch (SdkException e) {
            throw failure(url, e);
        }
    }

    @Override
    public boolean keepsDeletedFiles() {
        return keepsDeletedFiles;
    }

    private static IOException failure(ArchiveUrl.S3 url, RuntimeException e) {
        String reason =
                e instanceof S3Exception refusal
                                && refusal.awsErrorDetails() != null
                                && refusal.awsErrorDetails().errorCode() != null
                        ? refusal.awsErrorDetails().errorCode()
                                + ": "
                                + refusal.awsErrorDetails().errorMessage()
                        : e.getMessage();
        return new IOException("s3://" + url.bucket() + ": " + reason, e);
    }

    @Override
    public void close() {
        client.close();
    }
}
