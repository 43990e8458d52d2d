package io.trireme.deploy.upgrade;

import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.operations.Plan;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The operator's request. It is a parameter of the operation, and is stored for the workers that
 * were off.
 *
 * @param rollbackSeconds for how long an upgraded server may fail to commit before it goes back
 * @param check whether each machine must pass {@code trireme check}
 */
public record Upgrade(PackageInfo target, long rollbackSeconds, boolean check) {
    public static final String KIND = "upgrade";

    /** The name of the parameter, and of the argument of the last task. */
    static final String KEY = "upgrade";

    static final String SERVER_PREFIX = "server/";

    /** The parameters of the operation, with the facts that each server has reported. */
    public Map<String, String> parameters(Map<String, MachineFacts> servers) {
        var parameters = new TreeMap<>(Map.of(KEY, toJson()));
        servers.forEach(
                (name, facts) ->
                        parameters.put(
                                SERVER_PREFIX + name,
                                JsonMapper.shared().writeValueAsString(facts)));
        return parameters;
    }

    String toJson() {
        return JsonMapper.shared().writeValueAsString(this);
    }

    /** The request of an operation; empty if it is no upgrade of the cluster. */
    static Optional<Upgrade> find(Plan plan) {
        return Optional.of(plan)
                .filter(one -> one.kind().equals(KIND))
                .map(one -> parse(one.steps().getLast().task().arguments(), KEY, Upgrade.class));
    }

    /**
     * @throws ConfigException if the parameter is missing or invalid
     */
    static <T> T parse(Map<String, String> parameters, String name, Class<T> type) {
        try {
            T value =
                    JsonMapper.shared()
                            .readerFor(type)
                            .with(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                            .readValue(parameters.getOrDefault(name, "null"));
            if (value == null) {
                throw new ConfigException("the parameter " + name + " is missing");
            }
            return value;
        } catch (JacksonException e) {
            throw new ConfigException(
                    "the parameter " + name + " is invalid: " + e.getOriginalMessage(), e);
        }
    }
}
