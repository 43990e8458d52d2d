package io.trireme.deploy.archive;

import io.trireme.deploy.config.ArchiveUrl;

import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A prefix in a bucket. Each file is one request, so an interrupted upload leaves nothing. */
final class S3Storage implements Storage {
    /** An upload may take this long, and a second more for each {@link #BYTES_PER_SECOND_MIN}. */
    private static final Duration UPLOAD_LIMIT = Duration.ofSeconds(20);

    private static final long BYTES_PER_SECOND_MIN = 100 << 10;

    private final S3Client client;
    private final ArchiveUrl.S3 url;

    private S3Storage(S3Client client, ArchiveUrl.S3 url) {
        this.client = client;
        this.url = url;
    }

    static Storage open(ArchiveUrl.S3 url) throws IOException {
        try {
            return new S3Storage(S3Clients.create(url), url);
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
        return client.listObjectsV2Paginator(
                request ->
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
    public void write(String name, long sizeBytes, Content content) throws IOException {
        Duration limit = UPLOAD_LIMIT.plusSeconds(sizeBytes / BYTES_PER_SECOND_MIN);
        var opened = new ArrayList<InputStream>();
        try {
            client.putObject(
                    request ->
                            request.bucket(url.bucket())
                                    .key(url.prefix() + name)
                                    .overrideConfiguration(more -> more.apiCallTimeout(limit)),
                    RequestBody.fromContentProvider(
                            () -> open(content, opened), sizeBytes, "application/octet-stream"));
        } catch (SdkException | UncheckedIOException e) {
            throw failure(url, e);
        } finally {
            for (InputStream stream : opened) {
                stream.close();
            }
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
            client.deleteObject(request -> request.bucket(url.bucket()).key(url.prefix() + name));
        } catch (SdkException e) {
            throw failure(url, e);
        }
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
