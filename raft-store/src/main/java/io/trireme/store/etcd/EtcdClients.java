package io.trireme.store.etcd;

import io.grpc.ManagedChannel;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.trireme.common.pem.Pem;

import java.io.IOException;
import java.net.InetSocketAddress;

/** Code shared by the clients of a member's etcd API. */
public final class EtcdClients {
    private EtcdClients() {}

    /**
     * A channel, which connects with its first call.
     *
     * @param tls the client's certificate and the CA of the servers
     * @throws IOException if a PEM file cannot be read
     */
    public static ManagedChannel connect(InetSocketAddress address, EtcdTls tls)
            throws IOException {
        return NettyChannelBuilder.forAddress(address)
                .sslContext(
                        GrpcSslContexts.forClient()
                                .trustManager(Pem.read(tls.authority(), Pem::certificates))
                                .keyManager(
                                        Pem.read(tls.key(), Pem::privateKey),
                                        Pem.read(tls.certificate(), Pem::certificates))
                                .build())
                .build();
    }

    /** Why a call failed, without who says so, and without gRPC's account of its channels. */
    static String sentence(StatusRuntimeException e) {
        if (e.getStatus().getCode() == Code.DEADLINE_EXCEEDED) {
            return "request timed out";
        }
        String said = e.getStatus().getDescription();
        Throwable cause = e.getStatus().getCause();
        // After a failed connection, gRPC appends a list of its own handlers.
        String words =
                said == null
                        ? e.getStatus().getCode().toString()
                        : said.replaceFirst("\nChannel Pipeline: .*", "");
        return cause == null || cause.getMessage() == null
                ? words.replaceFirst("^trireme: ", "")
                : words + " (" + cause.getMessage() + ")";
    }
}
