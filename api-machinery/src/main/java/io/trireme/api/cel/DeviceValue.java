package io.trireme.api.cel;

import io.trireme.api.quantity.Quantity;

import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The variable {@code device} of one evaluation. A field is converted when it is first read. */
final class DeviceValue implements MapValue {
    private static final List<Object> FIELDS =
            List.of("driver", "allowMultipleAllocations", "attributes", "capacity");

    private final String driver;
    private final JsonNode device;
    private final Map<Object, Object> converted = new HashMap<>();

    DeviceValue(String driver, JsonNode device) {
        this.driver = driver;
        this.device = device;
    }

    @Override
    public long size() {
        return FIELDS.size();
    }

    @Override
    public Iterable<Object> keys() {
        return FIELDS;
    }

    @Override
    public Optional<Object> find(Object key) {
        return FIELDS.contains(key)
                ? Optional.of(converted.computeIfAbsent(key, _ -> convert((String) key)))
                : Optional.empty();
    }

    private Object convert(String field) {
        JsonNode json = device.path(field);
        return switch (field) {
            case "driver" -> driver;
            case "attributes" -> byDomain(json, DeviceValue::attribute);
            case "capacity" ->
                    byDomain(json, one -> Quantity.parse(one.path("value").asString("0")));
            default -> json.asBoolean(false);
        };
    }

    /** A name without a domain is in the driver's. */
    private Domains byDomain(JsonNode entries, Function<JsonNode, Object> value) {
        var domains = new LinkedHashMap<Object, EntryMap>();
        for (var entry : entries.properties()) {
            String name = entry.getKey();
            int slash = name.indexOf('/');
            domains.computeIfAbsent(
                            slash < 0 ? driver : name.substring(0, slash), _ -> new EntryMap())
                    .insert(name.substring(slash + 1), value.apply(entry.getValue()));
        }
        return new Domains(domains);
    }

    private static Object attribute(JsonNode attribute) {
        for (String type : List.of("string", "int", "bool")) {
            if (attribute.hasNonNull(type)) {
                return PlainValues.of(attribute.get(type));
            }
        }
        return Semver.parse(attribute.path("version").asString(""))
                .map(Object.class::cast)
                .orElseGet(() -> new Fault("unsupported attribute value"));
    }

    /** A map in which an unknown domain reads as empty. */
    private record Domains(Map<Object, EntryMap> known) implements MapValue {
        @Override
        public long size() {
            return known.size();
        }

        @Override
        public Iterable<Object> keys() {
            return known.keySet();
        }

        @Override
        public Optional<Object> find(Object key) {
            return Optional.of(contains(key) ? known.get(key) : new EntryMap());
        }

        @Override
        public boolean contains(Object key) {
            return known.containsKey(key);
        }
    }
}
