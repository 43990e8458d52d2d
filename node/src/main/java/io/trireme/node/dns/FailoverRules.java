package io.trireme.node.dns;

import io.netty.util.NetUtil;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.KernelMonitor;
import io.trireme.node.linux.Nftables;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The nftables table that passes queries to other nodes while no socket is bound to the cluster DNS
 * address. The kernel decides for each packet, so this needs no action of an agent that is killed.
 *
 * <p>UDP queries that are answered here bypass conntrack. Otherwise a client that keeps or reuses
 * its port would stay tied to the dead socket, and later to the other node.
 *
 * <p>The output hook sees the sender's socket, not the receiver's. For the node's own processes the
 * set {@code unbound} therefore remembers that a query has found no socket. Applying the table
 * empties the set.
 */
final class FailoverRules {
    private static final String TABLE =
            """
            add table $ip trireme-dns
            delete table $ip trireme-dns
            table $ip trireme-dns {
                set unbound { type $type; size 1; flags dynamic, timeout; timeout 1m; }
                chain detect {
                    udp dport 53 socket wildcard 0 notrack return
                    socket wildcard 0 return
                    udp dport 53 update @unbound { $ip daddr }
                    tcp flags & (syn | ack) == syn update @unbound { $ip daddr }
                }
                chain raw-prerouting {
                    type filter hook prerouting priority -300;
                    $query jump detect
                }
                chain raw-output {
                    type filter hook output priority -300;
                    $ip saddr $dns udp sport 53 notrack
                    $ip daddr $dns udp dport 53 $ip daddr != @unbound notrack
                }
                chain to-peer {
                    $toPeer
                }
                chain prerouting {
                    type nat hook prerouting priority -90;
                    $query socket wildcard 0 return
                    $query goto to-peer
                }
                chain output {
                    type nat hook output priority -90;
                    $query $ip daddr @unbound goto to-peer
                }
                chain postrouting {
                    type nat hook postrouting priority 90;
                    $fromNode
                }
            }
            """;

    private FailoverRules() {}

    /** Returns a script that replaces the table. The peers have the family of the other two. */
    static String script(InetAddress dns, InetAddress node, List<InetAddress> peers) {
        String choices =
                IntStream.range(0, peers.size())
                        .mapToObj(i -> i + " : " + text(peers.get(i)))
                        .collect(Collectors.joining(", "));
        String toPeer =
                "meta l4proto { tcp, udp } dnat to numgen random mod %d map { %s } : %d"
                        .formatted(peers.size(), choices, Peers.PORT);
        // Peers serve only node addresses.
        String fromNode =
                "meta l4proto { tcp, udp } th dport %d ct original $ip daddr $dns snat to %s fully-random"
                        .formatted(Peers.PORT, text(node));
        IpFamily family = IpFamily.of(dns);
        return TABLE.replace("$toPeer", peers.isEmpty() ? "" : toPeer)
                .replace("$fromNode", peers.isEmpty() ? "" : fromNode)
                .replace("$query", "$ip daddr $dns meta l4proto { tcp, udp } th dport 53")
                .replace("$dns", text(dns))
                .replace("$type", family.nftAddressType())
                .replace("$ip", family.nftHeader());
    }

    /** False after another program, such as a firewall that reloads, has flushed the table. */
    static boolean isLoaded(Nftables nftables, InetAddress dns) throws InterruptedException {
        return nftables.isSetInUse(table(dns), "unbound");
    }

    static void watch(KernelMonitor kernel, InetAddress dns, Runnable listener) {
        kernel.onChainEmpty(table(dns), "prerouting", listener);
    }

    private static String table(InetAddress dns) {
        return IpFamily.of(dns).nftHeader() + " trireme-dns";
    }

    /** Unlike {@code getHostAddress}, this never appends a zone. */
    private static String text(InetAddress address) {
        return NetUtil.toAddressString(address);
    }
}
