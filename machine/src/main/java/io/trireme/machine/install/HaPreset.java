package io.trireme.machine.install;

import io.trireme.config.CertificateNames;
import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.VirtualIpSettings;

import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;

/** The settings of {@code init --ha}: all that the highest HA level needs besides its machines. */
public final class HaPreset {
    private static final String FAILOVER = "node-failover";
    static final String SETTING = FAILOVER + "=fast";

    private HaPreset() {}

    /**
     * Adds the preset to the operator's choices. The defaults provide the rest.
     *
     * @throws ConfigException if a choice would keep the cluster at a lower level
     */
    public static MachineSpec apply(MachineSpec spec) throws IOException {
        MachineSpec ha = spec.withDefault(FAILOVER, "fast");
        ServerConfig config = ServerSettings.chosen(ha).validate();
        if (config.virtualIp().ip().isEmpty() && findBalancer(spec).isEmpty()) {
            throw new ConfigException(
                    "--ha needs an address for the API that survives the loss of a server; add --virtual-ip IP with an unused address of this subnet, or --tls-san NAME with your load balancer's name. For a cluster that exists, run `trireme config set "
                            + SETTING
                            + "` instead");
        }
        if (config.controllers().failover().fastGracePeriod().isEmpty()) {
            throw conflict(FAILOVER, "fast node failover");
        }
        if (config.backups().interval().isZero()) {
            throw conflict("backup-interval", "scheduled backups");
        }
        if (!config.scheduler().enabled()) {
            throw conflict("disable-scheduler", "the built-in scheduler");
        }
        return config.virtualIp().ip().isPresent()
                ? ha
                : ha.withDefault(VirtualIpSettings.LOAD_BALANCED, "true");
    }

    private static ConfigException conflict(String key, String need) {
        return new ConfigException(
                "--ha needs %s; leave out either --set %s or --ha".formatted(need, key));
    }

    private static Optional<String> findBalancer(MachineSpec spec) {
        String configured = spec.settings().getOrDefault(CertificateNames.KEY, "");
        return Stream.concat(spec.names().stream(), Stream.of(configured.split(",")))
                .map(String::strip)
                .filter(name ->
                        !name.isEmpty()
                                && !name.equals(spec.name())
                                && !name.equals(spec.address()))
                .findFirst();
    }

    /** The preset's effects and costs, and the steps that are left to the operator. */
    public static String describe(MachineSpec ha) throws IOException {
        ServerConfig config = ServerSettings.chosen(ha).validate();
        var failover = config.controllers().failover();
        String address =
                config.virtualIp()
                        .findText()
                        .map(ip ->
                                "One ready server holds "
                                        + ip
                                        + " for the API, so all servers must be in its subnet.")
                        .orElseGet(() ->
                                "Point your load balancer at port %1$d of every server, and give clients its address:\n  trireme kubeconfig --server https://%2$s"
                                        .formatted(
                                                config.apiBind().port(),
                                                new HostPort(
                                                        findBalancer(ha).orElseThrow(),
                                                        config.apiBind().port())));
        return """
        --ha sets %s, which joining servers inherit. It has these costs:
          - A node that is silent for %d s loses its pods, even if only its network was down. Restarts and upgrades get more time.
          - Each node writes to the store every second instead of every 10 s.
        %s
        HA level 6 needs three servers and at least two nodes; `trireme status` shows what is missing.
        """
                .formatted(
                        SETTING,
                        failover.fastGracePeriod().orElseThrow().toSeconds()
                                + failover.unreachableSeconds(),
                        address);
    }
}
