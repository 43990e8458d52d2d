package io.trireme.deploy.host;

import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.ConfigSource;
import io.trireme.deploy.operations.RunnerStarter;

import java.io.IOException;

/**
 * A server's starter that fails the step if {@code server.yaml} has become invalid. The runner
 * would exit without a way to say why, and the server would not come back from a restart.
 */
public record ValidatingStarter(ConfigSource configuration, RunnerStarter starter)
        implements RunnerStarter {
    @Override
    public void start(String machine) throws IOException {
        try {
            var _ = configuration.loadForAccess();
        } catch (ConfigException e) {
            throw new ConfigException(
                    "correct " + configuration.file() + " first: " + e.getMessage());
        }
        starter.start(machine);
    }

    @Override
    public boolean isLocal() {
        return starter.isLocal();
    }
}
