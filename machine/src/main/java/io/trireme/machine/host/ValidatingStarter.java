package io.trireme.machine.host;

import io.trireme.config.ConfigException;
import io.trireme.config.ConfigSource;
import io.trireme.operations.RunnerStarter;

import java.io.IOException;

/**
 * A server's starter that fails its machine's step if {@code server.yaml} has become invalid. The
 * runner would exit without a way to say why.
 */
public record ValidatingStarter(String server, ConfigSource configuration, RunnerStarter starter)
        implements RunnerStarter {
    @Override
    public void start(String machine) throws IOException {
        if (machine.equals(server)) {
            requireValid(configuration);
        }
        starter.start(machine);
    }

    static void requireValid(ConfigSource configuration) {
        try {
            var _ = configuration.loadForAccess();
        } catch (ConfigException e) {
            throw new ConfigException(
                    "correct " + configuration.file() + " first: " + e.getMessage());
        }
    }

    @Override
    public boolean isLocal() {
        return starter.isLocal();
    }
}
