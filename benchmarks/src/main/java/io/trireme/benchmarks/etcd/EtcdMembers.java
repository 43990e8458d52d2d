package io.trireme.benchmarks.etcd;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Three members of a stock etcd on loopback, for benchmarks that run them under kube-apiserver.
 *
 * @param pki holds a CA, and for each member the certificates of a whole server
 * @param commands the command line of each member, by name
 */
public record EtcdMembers(
        Path pki, SortedMap<String, List<String>> commands, List<String> clientUrls) {
    private static final long QUOTA_BYTES = 2L << 30;

    /** Issues the certificates and picks free ports; starts nothing. */
    public static EtcdMembers prepare(Path program, Path directory) throws IOException {
        var places = MemberPlaces.in(directory);
        var commands = new TreeMap<String, List<String>>();
        for (String name : places.clientPorts().keySet()) {
            var command = new ArrayList<>(SystemUnderTest.ETCD.command(places, name, QUOTA_BYTES));
            command.set(0, program.toString());
            commands.put(name, command);
        }
        return new EtcdMembers(
                places.pki(),
                commands,
                places.clientPorts().values().stream()
                        .map(port -> "https://127.0.0.1:" + port)
                        .toList());
    }
}
