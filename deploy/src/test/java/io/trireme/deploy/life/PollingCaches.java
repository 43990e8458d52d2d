package io.trireme.deploy.life;

import com.google.common.cache.CacheBuilder;

import io.trireme.config.ServerConfig;
import io.trireme.config.pki.Credential;
import io.trireme.config.wait.Wait;
import io.trireme.deploy.life.runtime.Replaces;
import io.trireme.deploy.life.runtime.Scheduler;
import io.trireme.protection.backup.RestorePoint;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/** Caches for what idle servers read again and again. They change no result. */
public final class PollingCaches {
    private static final Map<List<Object>, Object> RECORDS =
            CacheBuilder.newBuilder().maximumSize(200).<List<Object>, Object>build().asMap();
    private static final IdentityHashMap<Object, Object> FILES = new IdentityHashMap<>();
    private static List<Object> filesVersion = List.of();

    private PollingCaches() {}

    /** The product's records are immutable. */
    @Replaces("tools.jackson.databind.json.JsonMapper")
    public static <T> T readValue(JsonMapper mapper, byte[] json, Class<T> type) {
        return type.isRecord()
                ? type.cast(
                        RECORDS.computeIfAbsent(
                                List.of(
                                        mapper,
                                        type,
                                        new String(json, StandardCharsets.ISO_8859_1)),
                                _ -> mapper.readValue(json, type)))
                : mapper.readValue(json, type);
    }

    @Replaces("io.trireme.protection.backup.RestorePoint")
    public static Object stamp(ServerConfig config) throws IOException, InterruptedException {
        return untilFilesChange(config, () -> RestorePoint.stamp(config));
    }

    @Replaces("io.trireme.config.pki.Credential")
    public static Object read(ServerConfig.Shown files) throws IOException, InterruptedException {
        return untilFilesChange(files, () -> Credential.read(files));
    }

    private static Object untilFilesChange(Object key, Wait.Attempt<Object, IOException> read)
            throws IOException, InterruptedException {
        List<Object> version =
                List.of(Scheduler.current(), Scheduler.current().configurationChanges());
        if (!version.equals(filesVersion)) {
            filesVersion = version;
            FILES.clear();
        }
        if (!FILES.containsKey(key)) {
            FILES.put(key, read.run());
        }
        return FILES.get(key);
    }
}
