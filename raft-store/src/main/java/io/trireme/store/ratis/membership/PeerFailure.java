package io.trireme.store.ratis.membership;

import org.apache.ratis.protocol.exceptions.ServerNotReadyException;

import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

import javax.net.ssl.SSLException;

/** Why a peer does not answer, in words for an operator. */
final class PeerFailure {
    private PeerFailure() {}

    static String sentence(Throwable failure) {
        List<Throwable> causes =
                Stream.iterate(failure, Objects::nonNull, Throwable::getCause).toList();
        Throwable root = causes.getLast();
        return causes.stream()
                .flatMap(cause -> known(cause, root).stream())
                .findFirst()
                // Who refuses a certificate may just hang up.
                .orElseGet(
                        () ->
                                "it takes the connection and does not answer (%s): are both certificates of the same authority, and both clocks right?"
                                        .formatted(root));
    }

    private static Optional<String> known(Throwable cause, Throwable root) {
        return switch (cause) {
            case UnknownHostException _ -> Optional.of("no machine of this name is known");
            case SocketTimeoutException _ ->
                    Optional.of("no connection in time: is the machine up, and the port open?");
            case ConnectException e ->
                    Optional.of("no connection (" + e.getMessage() + "): does its server run?");
            case ServerNotReadyException _ -> Optional.of("it is starting or stopping");
            case SSLException _ -> Optional.of(tls(root));
            case GeneralSecurityException _ -> Optional.of(tls(root));
            default -> Optional.empty();
        };
    }

    private static String tls(Throwable root) {
        return "TLS fails (%s): are certificate, authority and clock right?".formatted(root);
    }
}
