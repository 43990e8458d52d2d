package io.trireme.operations.certificates;

import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.AdminKubeconfig;
import io.trireme.operations.Operation;
import io.trireme.operations.OperationLoops;
import io.trireme.operations.RunnerStarter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.time.InstantSource;
import java.util.Optional;

/**
 * The trigger for renewing {@code admin.kubeconfig} after {@code admin.crt}. The runner writes that
 * file: a server that could write it could make root's kubectl run a command.
 */
public final class KubeconfigWatch implements OperationLoops.Observer {
    private static final Logger log = LoggerFactory.getLogger(KubeconfigWatch.class);

    /** The observer is called once a second. */
    private static final int CALLS_PER_CHECK = 10;

    /** A runner may just be exiting. A file that its user has extended is never renewed. */
    private static final int STARTS_MAX = 3;

    private final ServerConfig config;
    private final RunnerStarter runner;
    private final InstantSource clock;
    private long calls;
    private FileTime issued = FileTime.fromMillis(0);
    private int starts;

    public KubeconfigWatch(ServerConfig config, RunnerStarter runner, InstantSource clock) {
        this.config = config;
        this.runner = runner;
        this.clock = clock;
    }

    @Override
    public void observe(Optional<Operation> operation, boolean leader) throws IOException {
        if (calls++ % CALLS_PER_CHECK != 0
                || runner.isLocal()
                || operation.filter(Operation::active).isPresent()) {
            return;
        }
        Optional<AdminKubeconfig> kubeconfig = AdminKubeconfig.find(config);
        if (kubeconfig.isEmpty() || !kubeconfig.get().seemsOutdated(clock.instant())) {
            return;
        }
        FileTime found = Files.getLastModifiedTime(kubeconfig.get().admin().certificate());
        if (!found.equals(issued)) {
            issued = found;
            starts = 0;
        }
        if (starts < STARTS_MAX) {
            starts++;
            try {
                runner.start(config.name());
            } catch (RejectedException | ConfigException e) {
                starts = STARTS_MAX;
                log.atWarn()
                        .addKeyValue("reason", e.getMessage())
                        .log(
                                "this server cannot renew admin.kubeconfig; run `trireme certificates renew`");
            }
        }
    }
}
