package io.trireme.node.proxy;

/**
 * The ports at which the proxy reports on itself, as kube-proxy does; 0 for none.
 *
 * @param health at all addresses, for external load balancers
 * @param status at 127.0.0.1
 */
public record ProxyPorts(int health, int status) {
    public static final ProxyPorts NONE = new ProxyPorts(0, 0);
}
