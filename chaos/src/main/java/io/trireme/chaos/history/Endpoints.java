package io.trireme.chaos.history;

import java.net.URI;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

import javax.net.ssl.SSLContext;

/**
 * The addresses of a cluster's API, and the credentials for them.
 *
 * @param balancer the address in the clients' kubeconfig
 * @param servers each server's own address, by name
 */
public record Endpoints(URI balancer, SortedMap<String, URI> servers, SSLContext tls) {
    public Endpoints {
        servers = Collections.unmodifiableSortedMap(new TreeMap<>(servers));
    }
}
