package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Server;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.trireme.config.pki.ClusterPki;
import io.trireme.store.etcd.wire.ClusterGrpc;
import io.trireme.store.etcd.wire.Member;
import io.trireme.store.etcd.wire.MemberListRequest;
import io.trireme.store.etcd.wire.MemberListResponse;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** {@code store member --dry-run} against a server that, like the first release, has no dry run. */
final class OldServerDryRunIT {
    @TempDir private static Path directory;
    private static Server server;

    @BeforeAll
    static void start() throws IOException {
        Path pki = directory.resolve("pki");
        var issuer = ClusterPki.openOrCreate(pki, Instant.now());
        issuer.issueServer("a", List.of("127.0.0.1"));
        issuer.issueEtcdClient();
        var tls =
                GrpcSslContexts.forServer(
                        pki.resolve("a-etcd.crt").toFile(), pki.resolve("a-etcd.key").toFile());
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .sslContext(tls.build())
                        .addService(new OnlyList())
                        .build()
                        .start();
        Files.writeString(
                directory.resolve("server.yaml"),
                """
                name: a
                cluster-id: test
                members:
                  a: 127.0.0.1:1
                api-bind: 127.0.0.1:4
                data-dir: %s
                pki-dir: %s
                etcd-bind: 127.0.0.1:%d
                """
                        .formatted(directory.resolve("store"), pki, server.getPort()));
    }

    @AfterAll
    static void stop() throws InterruptedException {
        server.shutdownNow().awaitTermination();
    }

    @ParameterizedTest
    @CsvSource({
        "remove b, a=1",
        "promote b, a=1 b=2",
        "update b --peer=127.0.0.1:9, a=1 b=9(learner)",
        "add c --peer=127.0.0.1:3 --voter, a=1 b=2(learner) c=3"
    })
    void previewsTheChangeWithAWarning(String change, String expected) {
        var command = new CommandRun();
        var arguments = new ArrayList<>(List.of("store", "member"));
        arguments.addAll(List.of(change.split(" ")));
        arguments.addAll(
                List.of("--dry-run", "-o", "json", "--config=" + directory.resolve("server.yaml")));
        assertEquals(0, command.run(arguments.toArray(String[]::new)), command.err::toString);
        assertTrue(command.err.toString().contains("too old to check"), command.err::toString);
        var members = JsonMapper.shared().readTree(command.out.toString()).path("members");
        assertEquals(
                expected,
                members.valueStream()
                        .map(one ->
                                one.path("name").asString()
                                        + one.path("peer").asString().replace("127.0.0.1:", "=")
                                        + (one.path("learner").asBoolean() ? "(learner)" : ""))
                        .collect(Collectors.joining(" ")));
    }

    /** Fails every real change too, so that a dry run that sent one would not exit with 0. */
    private static final class OnlyList extends ClusterGrpc.ClusterImplBase {
        @Override
        public void memberList(
                MemberListRequest request, StreamObserver<MemberListResponse> caller) {
            caller.onNext(
                    MemberListResponse.newBuilder()
                            .addMembers(member("a", 1))
                            .addMembers(member("b", 2).setIsLearner(true))
                            .build());
            caller.onCompleted();
        }

        private static Member.Builder member(String name, int id) {
            return Member.newBuilder()
                    .setID(id)
                    .setName(name)
                    .addPeerURLs("https://127.0.0.1:" + id);
        }
    }
}
