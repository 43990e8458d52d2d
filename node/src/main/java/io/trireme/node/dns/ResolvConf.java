package io.trireme.node.dns;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.regex.Pattern;

/** The nameservers of a resolv.conf file. */
final class ResolvConf {
    private static final Logger log = LoggerFactory.getLogger(ResolvConf.class);
    private static final Pattern NAMESERVER =
            Pattern.compile("(?m)^[ \\t]*nameserver[ \\t]+([^\\s#;]+)");

    /** As many as the C libraries use. */
    private static final int SERVERS_MAX = 3;

    private ResolvConf() {}

    /** Leaves out invalid addresses, and the cluster DNS itself, which would forward in a loop. */
    static List<InetAddress> upstreams(String text, InetAddress clusterDns) {
        var servers = new LinkedHashSet<InetAddress>();
        for (var line = NAMESERVER.matcher(text); line.find() && servers.size() < SERVERS_MAX; ) {
            try {
                InetAddress server = InetAddress.ofLiteral(line.group(1));
                if (server.equals(clusterDns)) {
                    log.atWarn()
                            .addKeyValue("nameserver", line.group(1))
                            .log("ignoring an upstream nameserver that is the cluster DNS itself");
                } else {
                    servers.add(server);
                }
            } catch (IllegalArgumentException _) {
                log.atWarn()
                        .addKeyValue("nameserver", line.group(1))
                        .log("ignoring an upstream nameserver that is not an IP address");
            }
        }
        return List.copyOf(servers);
    }
}
