package io.trireme.store.ratis.membership;

import com.google.common.base.Throwables;

import org.apache.ratis.protocol.exceptions.ServerNotReadyException;

import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.SSLException;

/** Why a peer does not answer, in words for an operator. */
final class PeerFailure {
    private PeerFailure() {}

    static String sentence(Throwable failure) {
        List<Throwable> causes = Throwables.getCausalChain(failure);
        Throwable root = causes.getLast();
        return causes.stream()
                .flatMap(cause -> known(cause, root).stream())
                .findFirst()
                // Who refuses a certificate may just hang up.
                .orElseGet(() ->
                        "connected but got no response (%s); check that both certificates are from the same CA and that both clocks are correct"
                                .formatted(root));
    }

    private static Optional<String> known(Throwable cause, Throwable root) {
        return switch (cause) {
            case UnknownHostException _ -> Optional.of("the host name does not resolve");
            case SocketTimeoutException _ ->
                    Optional.of(
                            "connection timed out; check that the machine is up and the port is open");
            case ConnectException e ->
                    Optional.of(
                            "cannot connect ("
                                    + e.getMessage()
                                    + "); check that its server is running");
            case ServerNotReadyException _ -> Optional.of("it is starting or stopping");
            case SSLException _ -> Optional.of(tls(root));
            case GeneralSecurityException _ -> Optional.of(tls(root));
            default -> Optional.empty();
        };
    }

    private static String tls(Throwable root) {
        return "TLS handshake failed (%s); check the certificate, the CA and the clock"
                .formatted(root);
    }
}
