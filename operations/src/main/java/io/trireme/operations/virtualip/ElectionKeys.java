package io.trireme.operations.virtualip;

import io.trireme.config.ServerConfig;
import io.trireme.config.pki.ElectionSecret;
import io.trireme.node.announce.ElectionKey;

import java.io.IOException;

/** The keys of the two elections. Agents get only the second, so they have no say in the first. */
final class ElectionKeys {
    private ElectionKeys() {}

    static ElectionKey ofApi(ServerConfig config) throws IOException {
        return derive(config, "election of the API's virtual IP");
    }

    static ElectionKey ofServices(ServerConfig config) throws IOException {
        return derive(config, "election of load balancer addresses");
    }

    private static ElectionKey derive(ServerConfig config, String purpose) throws IOException {
        return ElectionKey.derive(ElectionSecret.read(config.pkiDir()), purpose);
    }
}
