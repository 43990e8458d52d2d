package io.trireme.operations.upgrade;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;

import io.trireme.config.ConfigException;
import io.trireme.operations.Plan;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The operator's request. It is a parameter of the operation, and is stored for the workers that
 * were off.
 *
 * @param others the same build for other architectures or in other formats
 * @param rollbackSeconds for how long an upgraded server may fail to commit before it goes back
 * @param check whether each machine must pass {@code trireme check}
 */
public record Upgrade(
        PackageInfo target,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
                List<PackageInfo> others,
        long rollbackSeconds,
        boolean check) {
    public static final String KIND = "upgrade";

    /** The name of the parameter, and of the argument of the last task. */
    static final String KEY = "upgrade";

    static final String SERVER_PREFIX = "server/";

    /**
     * @throws ConfigException if the packages have different sources, or two are for the same
     *     machines
     */
    public static Upgrade of(List<PackageInfo> packages, long rollbackSeconds, boolean check) {
        PackageInfo first = packages.getFirst();
        var kinds = new HashSet<String>();
        for (PackageInfo one : packages) {
            if (!kinds.add(one.kind())) {
                throw new ConfigException("more than one package is " + one.kind());
            }
            if (!one.build().hasSameSource(first.build())) {
                throw new ConfigException(
                        "the packages must be built from one commit, but %s has %s, and %s has %s"
                                .formatted(
                                        first.kind(),
                                        first.build().describe(),
                                        one.kind(),
                                        one.build().describe()));
            }
        }
        return new Upgrade(first, packages.stream().skip(1).toList(), rollbackSeconds, check);
    }

    List<PackageInfo> packages() {
        return Stream.concat(Stream.of(target), others.stream()).toList();
    }

    public List<String> digests() {
        return packages().stream().map(PackageInfo::sha256).toList();
    }

    boolean isInstalledOn(MachineFacts machine) {
        return packages().stream().anyMatch(one -> one.build().hasId(machine.build()));
    }

    /** The parameters of the operation, with the facts that each server has reported. */
    public Map<String, String> parameters(Map<String, MachineFacts> servers) {
        var parameters = new TreeMap<>(Map.of(KEY, toJson()));
        servers.forEach((name, facts) ->
                parameters.put(
                        SERVER_PREFIX + name, JsonMapper.shared().writeValueAsString(facts)));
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
