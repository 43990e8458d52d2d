package io.trireme.protection.volume;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.BodySink;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.node.kubelet.volumecopy.Restic;
import io.trireme.protection.archive.FileTree;
import io.trireme.protection.volume.ResticProtocol.Access;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Runs restic in this process' name. It reaches the repository through a loopback port, at a path
 * that only it knows, so it needs neither the bucket's settings nor its credentials.
 */
public record LocalRestic(FileTree files, RecoveryKeys keys) {
    /** Creates a repository unless it exists. */
    void create(Repository repository) throws IOException, InterruptedException {
        try {
            files.read(repository.path() + "/config", 0, OptionalLong.empty()).content().close();
        } catch (NoSuchFileException _) {
            if (!files.listBelow(repository.path() + "/snapshots/").isEmpty()) {
                throw new IOException("the file " + repository.path() + "/config is missing");
            }
            // An interrupted attempt may have left a key.
            new CopyRecords(files).removeRepository(repository);
            run(repository, Access.ALL, "init");
        }
    }

    /** Removes the locks of processes that have died. */
    void unlock(Repository repository) throws IOException, InterruptedException {
        if (!files.listBelow(repository.path() + "/locks/").isEmpty()) {
            run(repository, Access.ALL, "unlock");
        }
    }

    /** Deletes the data that no snapshot uses. */
    void prune(Repository repository) throws IOException, InterruptedException {
        unlock(repository);
        run(repository, Access.ALL, "prune");
    }

    /**
     * Checks that the copies are there and complete, and decrypts a part of their data.
     *
     * @param share of the data, such as {@code 10%} or {@code 2/30}
     */
    public void check(Repository repository, List<Copy> copies, String share)
            throws IOException, InterruptedException {
        Set<String> snapshots = files.listBelow(repository.path() + "/snapshots/").keySet();
        for (Copy copy : copies) {
            if (copy.repository().equals(repository) && !snapshots.contains(copy.snapshot())) {
                throw new IOException("the snapshot " + copy.shortId() + " is missing");
            }
        }
        run(repository, Access.READ, "check", "--no-lock", "--read-data-subset=" + share);
    }

    private void run(Repository repository, Access access, String... arguments)
            throws IOException, InterruptedException {
        String password = repository.password(keys);
        String secret = "/" + UUID.randomUUID() + "/";
        var protocol = new ResticProtocol(files, repository, access);
        var server =
                HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        try {
            server.createContext(secret, exchange -> respond(exchange, secret, protocol));
            server.setExecutor(threads);
            server.start();
            String url = "http://127.0.0.1:" + server.getAddress().getPort() + secret;
            var _ = new Restic(List.of(), url, password).run(List.of(arguments));
        } finally {
            server.stop(0);
            threads.shutdownNow();
        }
    }

    private static void respond(HttpExchange exchange, String secret, ResticProtocol protocol)
            throws IOException {
        try (exchange) {
            ApiReply reply =
                    protocol.handle(
                            exchange.getRequestMethod(),
                            exchange.getRequestURI().getPath().substring(secret.length()),
                            Optional.ofNullable(exchange.getRequestHeaders().getFirst("Range")),
                            exchange.getRequestBody());
            reply.headers().forEach(exchange.getResponseHeaders()::add);
            if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.sendResponseHeaders(reply.status(), -1);
            } else if (reply instanceof ApiReply.Full full) {
                exchange.sendResponseHeaders(reply.status(), 0);
                exchange.getResponseBody().write(full.body());
            } else if (reply instanceof ApiReply.Streaming stream) {
                long length = Long.parseLong(reply.headers().first("Content-Length").orElseThrow());
                exchange.sendResponseHeaders(reply.status(), length == 0 ? -1 : length);
                stream.writer().writeTo(new StreamSink(exchange.getResponseBody()));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private record StreamSink(OutputStream out) implements BodySink {
        @Override
        public void write(byte[] chunk) throws IOException {
            out.write(chunk);
        }

        @Override
        public void flush() throws IOException {
            out.flush();
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void onClose(Runnable action) {}
    }
}
