package io.trireme.client.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.model.jackson.GoCompatibilityModule;
import io.fabric8.kubernetes.model.jackson.Jackson2JdkTypesModule;
import io.fabric8.kubernetes.model.jackson.UnmatchedFieldTypeModule;
import io.trireme.api.codec.Json;
import io.trireme.api.codec.WithoutManagedFields;

import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;

import java.util.concurrent.ConcurrentHashMap;

/**
 * The JSON codec for fabric8's models. Unknown fields are kept in a model's additional properties
 * and written back, so a read-modify-write loses nothing. Managed fields are skipped.
 *
 * <p>The process shares one mapper, because building the serializers and deserializers for Pod
 * alone takes tens of milliseconds.
 */
public final class ObjectCodec {
    static final JsonMapper MAPPER = mapper();
    private static final ObjectWriter WRITER = MAPPER.writer();
    private static final ConcurrentHashMap<Class<?>, ObjectReader> READERS =
            new ConcurrentHashMap<>();

    private ObjectCodec() {}

    private static JsonMapper mapper() {
        var limits =
                StreamReadConstraints.builder()
                        .maxNestingDepth(Json.WRAPPED_DEPTH_MAX)
                        .maxNameLength(Integer.MAX_VALUE)
                        .build();
        return JsonMapper.builder(
                        JsonFactory.builderWithJackson2Defaults()
                                .streamReadConstraints(limits)
                                .build())
                .configureForJackson2()
                .addModule(new Jackson2JdkTypesModule())
                .addModule(new GoCompatibilityModule())
                .addModule(new UnmatchedFieldTypeModule())
                .addMixIn(ObjectMeta.class, ManagedFieldsIgnored.class)
                .disable(DeserializationFeature.FAIL_ON_INVALID_SUBTYPE)
                .disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                // Values of a map stay even when null: a null in a patch means removal.
                .changeDefaultPropertyInclusion(_ ->
                        JsonInclude.Value.construct(
                                JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
                .build();
    }

    /**
     * Managed fields are half of an object's bytes and are unused here. A write that omits them
     * leaves them unchanged on the server.
     */
    @JsonIgnoreProperties("managedFields")
    private interface ManagedFieldsIgnored {}

    static ObjectReader reader(Class<?> type) {
        return READERS.computeIfAbsent(type, MAPPER::readerFor);
    }

    /**
     * @throws MalformedObjectException if the bytes are not an object of this type
     */
    public static <T> T read(byte[] json, Class<T> type) {
        // Elsewhere a field of this name may be anything.
        boolean object = HasMetadata.class.isAssignableFrom(type);
        try {
            return reader(type).readValue(object ? WithoutManagedFields.ofObject(json) : json);
        } catch (JacksonException e) {
            throw new MalformedObjectException(type, e);
        }
    }

    /** Compact JSON; absent fields are left out. */
    public static byte[] write(Object object) {
        return WRITER.writeValueAsBytes(object);
    }

    public static JsonNode toTree(Object object) {
        return MAPPER.valueToTree(object);
    }

    public static <T> T fromTree(JsonNode tree, Class<T> type) {
        try {
            return reader(type).readValue(tree);
        } catch (JacksonException e) {
            throw new MalformedObjectException(type, e);
        }
    }

    /** Creates an object that has only metadata. */
    static <T extends HasMetadata> T only(ObjectMeta metadata, Class<T> type) {
        try {
            T object = type.getDeclaredConstructor().newInstance();
            object.setMetadata(metadata);
            return object;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot instantiate the model class " + type, e);
        }
    }

    /** Returns a deep copy. */
    public static <T> T copy(T object) {
        @SuppressWarnings("unchecked") // The class of an object of type T is a class of T.
        var type = (Class<T>) object.getClass();
        return read(write(object), type);
    }
}
