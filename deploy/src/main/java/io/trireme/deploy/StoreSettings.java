package io.trireme.deploy;

import io.trireme.config.ServerConfig;
import io.trireme.store.ratis.config.StoreConfig;

/**
 * The store configuration of a server.
 *
 * @deprecated moved to {@link io.trireme.config.store.StoreSettings}
 */
@Deprecated
public final class StoreSettings {
    private StoreSettings() {}

    public static StoreConfig of(ServerConfig config) {
        return io.trireme.config.store.StoreSettings.of(config);
    }
}
