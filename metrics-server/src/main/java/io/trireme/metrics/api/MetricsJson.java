package io.trireme.metrics.api;

import io.trireme.api.quantity.Quantity;
import io.trireme.metrics.source.Measured;
import io.trireme.metrics.usage.Usage;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.TreeMap;

/** The objects of one response. The lists and tables lack their items and rows. */
record MetricsJson(MetricsKind kind, Instant now) {
    private static final String META = "meta.k8s.io/v1";

    private static ObjectNode typed(String kind, String apiVersion) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("kind", kind)
                .put("apiVersion", apiVersion);
    }

    ObjectNode list() {
        var list = typed(kind.kind + "List", MetricsDiscovery.VERSION.toString());
        list.putObject("metadata");
        return list;
    }

    ObjectNode object(Measured measured) {
        return typed(kind.kind, MetricsDiscovery.VERSION.toString()).setAll(item(measured));
    }

    ObjectNode item(Measured measured) {
        var item = JsonNodeFactory.instance.objectNode();
        metadata(item, measured);
        item.put("timestamp", seconds(measured.total().time()))
                .put("window", window(measured.total()));
        if (kind == MetricsKind.NODE) {
            usage(item, measured.total());
        } else {
            var containers = item.putArray("containers");
            measured.containers()
                    .forEach((name, one) -> usage(containers.addObject().put("name", name), one));
        }
        return item;
    }

    ObjectNode table() {
        var table = typed("Table", META);
        table.putObject("metadata");
        var columns = table.putArray("columnDefinitions");
        column(columns.addObject(), "Name", "name", "The name of the object.");
        column(columns.addObject(), "cpu", "quantity", "The average CPU usage in the window.");
        column(columns.addObject(), "memory", "quantity", "The working set.");
        column(columns.addObject(), "Window", "duration", "The time that the average covers.");
        return table;
    }

    private static void column(ObjectNode json, String name, String format, String description) {
        json.put("name", name)
                .put("type", "string")
                .put("format", format)
                .put("description", description)
                .put("priority", 0);
    }

    /**
     * @param includeObject {@code None}, {@code Object} or {@code Metadata}
     */
    ObjectNode row(Measured measured, String includeObject) {
        var row = JsonNodeFactory.instance.objectNode();
        Usage total = measured.total();
        row.putArray("cells")
                .add(measured.name())
                .add(cpu(total))
                .add(memory(total))
                .add(window(total));
        switch (includeObject) {
            case "None" -> row.putNull("object");
            case "Object" -> row.set("object", object(measured));
            default -> row.set("object", metadata(typed("PartialObjectMetadata", META), measured));
        }
        return row;
    }

    private ObjectNode metadata(ObjectNode object, Measured measured) {
        var metadata = object.putObject("metadata").put("name", measured.name());
        if (kind.namespaced) {
            metadata.put("namespace", measured.namespace());
        }
        metadata.put("creationTimestamp", seconds(now));
        if (!measured.labels().isEmpty()) {
            new TreeMap<>(measured.labels()).forEach(metadata.putObject("labels")::put);
        }
        return object;
    }

    private static void usage(ObjectNode parent, Usage usage) {
        parent.putObject("usage").put("cpu", cpu(usage)).put("memory", memory(usage));
    }

    private static String cpu(Usage usage) {
        return new Quantity(BigDecimal.valueOf(usage.nanoCores(), 9), Quantity.Format.DECIMAL_SI)
                .toString();
    }

    private static String memory(Usage usage) {
        return new Quantity(BigDecimal.valueOf(usage.memoryBytes()), Quantity.Format.BINARY_SI)
                .toString();
    }

    private static String window(Usage usage) {
        return BigDecimal.valueOf(usage.window().toMillis(), 3).stripTrailingZeros().toPlainString()
                + "s";
    }

    private static String seconds(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
