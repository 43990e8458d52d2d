package io.trireme.config.admin;

import io.trireme.config.HostPort;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/** A source of a cluster's servers, and of the way to reach each. */
public interface ServerDiscovery {
    List<Server> servers() throws IOException, InterruptedException;

    /**
     * A server that may be asked.
     *
     * @param pid its process, if that is known to run on this machine
     * @param down why it need not be asked; empty if it may respond
     */
    record Server(String name, HostPort api, Endpoint endpoint, Optional<Long> pid, String down) {
        /** A server that is called at its own address. */
        public static Server at(String name, HostPort api, SSLContext tls) {
            return new Server(
                    name, api, Endpoint.of(List.of(api.url()), tls), Optional.empty(), "");
        }
    }
}
