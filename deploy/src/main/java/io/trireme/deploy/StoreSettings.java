package io.trireme.deploy;

import io.trireme.deploy.config.ServerConfig;
import io.trireme.store.ratis.config.StoreConfig;

/**
 * The store configuration of a server.
 *
 * @deprecated moved to {@link io.trireme.deploy.store.StoreSettings}
 */
@Deprecated
public final class StoreSettings {
    private StoreSettings() {}

    public static StoreConfig of(ServerConfig config) {
        return io.trireme.deploy.store.StoreSettings.of(config);
    }
}
