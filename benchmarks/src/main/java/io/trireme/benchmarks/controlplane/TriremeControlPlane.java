package io.trireme.benchmarks.controlplane;

import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.TriremeScript;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import javax.net.ssl.SSLContext;

/** Three servers that {@code ./trireme up} starts. */
public final class TriremeControlPlane implements MeasuredControlPlane {
    private static final int SERVERS = 3;

    private final RunningCluster cluster;

    private TriremeControlPlane(RunningCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Starts the servers and waits until they are ready.
     *
     * @param parent gets a directory for the data
     * @param settings {@code key=value} for each server
     */
    public static TriremeControlPlane start(Path parent, List<String> settings)
            throws IOException, InterruptedException {
        Path root = Files.createTempDirectory(parent, "trireme-");
        return new TriremeControlPlane(RunningCluster.upWithSettings(root, SERVERS, settings));
    }

    /** Starts the servers of a given build, with its default settings. */
    public static TriremeControlPlane start(TriremeScript build, Path parent)
            throws IOException, InterruptedException {
        Path root = Files.createTempDirectory(parent, "trireme-");
        return new TriremeControlPlane(RunningCluster.up(build, root, SERVERS, 0, "hollow"));
    }

    @Override
    public List<URI> apiServers() throws IOException {
        var addresses = new ArrayList<URI>();
        for (String server : cluster.servers()) {
            addresses.add(cluster.apiAddress(server));
        }
        return addresses;
    }

    @Override
    public SSLContext adminTls() {
        return cluster.adminTls();
    }

    @Override
    public Path pki() {
        return cluster.admin().ca().getParent();
    }

    @Override
    public Map<String, Integer> storePorts() throws IOException {
        var ports = new TreeMap<String, Integer>();
        for (String server : cluster.servers()) {
            ports.put(server, cluster.etcdAddress(server).getPort());
        }
        return ports;
    }

    /** The fixture, with which a benchmark kills and restarts servers. */
    public RunningCluster cluster() {
        return cluster;
    }

    @Override
    public List<ProcessHandle> processes() throws IOException {
        var processes = new ArrayList<ProcessHandle>();
        for (String server : cluster.servers()) {
            try {
                processes.add(cluster.process(server));
            } catch (AssertionError e) {
                throw new IOException(server + " has exited", e);
            }
        }
        return processes;
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
