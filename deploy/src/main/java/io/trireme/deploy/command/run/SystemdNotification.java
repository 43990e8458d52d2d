package io.trireme.deploy.command.run;

import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The message that ends a server's {@code systemctl start}, so that a loop which restarts servers
 * keeps the quorum. It is sent by systemd's program, because Java has no datagram sockets in the
 * Unix domain.
 */
final class SystemdNotification {
    private static final Logger log = LoggerFactory.getLogger(SystemdNotification.class);

    /**
     * A server cannot become ready before the others run, and those may be started only after it.
     */
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);

    private SystemdNotification() {}

    static void sendWhen(CompletableFuture<Void> ready) {
        if (System.getenv("NOTIFY_SOCKET") != null) {
            var _ =
                    ready.completeOnTimeout(null, WAIT_MAX.toSeconds(), TimeUnit.SECONDS)
                            .thenRunAsync(
                                    SystemdNotification::send,
                                    Thread.ofVirtual().name("systemd-notify")::start);
        }
    }

    private static void send() {
        try {
            new Commands().run("systemd-notify", "--ready");
        } catch (CommandException e) {
            log.atWarn().addKeyValue("reason", e.getMessage()).log("cannot notify systemd");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
