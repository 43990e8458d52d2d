package io.trireme.api.cel;

import dev.cel.common.types.CelKind;
import dev.cel.common.types.CelType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.SimpleType;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A CEL selector of a DeviceClass or ResourceClaim (KEP-4381). Immutable. */
public final class DeviceSelector {
    /** The limit of a selector's estimated cost, and of its actual cost for one device. */
    public static final long COST_MAX = 1_000_000;

    private static final String VARIABLE = "device";
    private static final CelType DEVICE =
            AdmissionTypes.struct(
                    "kubernetes.DRADevice",
                    Map.of(
                            "driver",
                            SimpleType.STRING,
                            "allowMultipleAllocations",
                            SimpleType.BOOL,
                            "attributes",
                            byDomain(SimpleType.DYN),
                            "capacity",
                            byDomain(OpaqueType.create("kubernetes.Quantity"))));
    private static final Environment ENVIRONMENT =
            Environment.of(List.of(DEVICE), FunctionTable.declarations())
                    .withBindings()
                    .with(Map.of(VARIABLE, DEVICE));

    // The limits of the ResourceSlice API.
    private static final int DOMAIN_LENGTH_MAX = 63;
    private static final int NAME_LENGTH_MAX = 32;
    private static final int VALUE_LENGTH_MAX = 64;
    private static final int ENTRIES_MAX = 32;

    /** The outcome for one device. With an error, the device does not match. */
    public record Result(boolean matches, long cost, Optional<String> error) {}

    private final Expression expression;

    private DeviceSelector(Expression expression) {
        this.expression = expression;
    }

    /**
     * @throws IllegalArgumentException with the reason
     */
    public static DeviceSelector compile(String text) {
        Expression expression;
        try {
            expression = ENVIRONMENT.compile(text);
        } catch (ExpressionException e) {
            throw new IllegalArgumentException("compilation failed: " + e.getMessage(), e);
        }
        if (!expression.isBool() && expression.type().kind() != CelKind.DYN) {
            throw new IllegalArgumentException(
                    "must evaluate to bool or the unknown type, not " + expression.type().name());
        }
        return new DeviceSelector(expression);
    }

    /** Whether the largest possible device would cost more than {@link #COST_MAX}. */
    public boolean isTooComplex() {
        return expression.costMax(DeviceSelector::sizeMax) > COST_MAX;
    }

    /**
     * @param device an element of a ResourceSlice's {@code spec.devices}
     * @param costLimit stops the evaluation with an error; capped at {@link #COST_MAX}
     */
    public Result evaluate(String driver, JsonNode device, long costLimit) {
        var evaluation =
                expression.evaluate(
                        Map.of(VARIABLE, new DeviceValue(driver, device)),
                        Math.min(costLimit, COST_MAX));
        Optional<String> error =
                switch (evaluation.value()) {
                    case Boolean _ -> Optional.empty();
                    case Fault fault -> Optional.of(fault.message());
                    case Object other ->
                            Optional.of(
                                    "CEL result of type " + Types.nameOf(other) + " is not a bool");
                };
        return new Result(Boolean.TRUE.equals(evaluation.value()), evaluation.cost(), error);
    }

    private static CelType byDomain(CelType value) {
        return MapType.create(SimpleType.STRING, MapType.create(SimpleType.STRING, value));
    }

    /** The path is {@code device}, a field, a domain and a name, or a prefix of that. */
    private static long sizeMax(List<String> path) {
        if (!path.getFirst().equals(VARIABLE)) {
            return -1;
        }
        boolean keys = path.getLast().equals("@keys");
        return switch (path.size()) {
            case 2 -> path.getLast().equals("driver") ? DOMAIN_LENGTH_MAX : ENTRIES_MAX;
            case 3 -> keys ? DOMAIN_LENGTH_MAX : ENTRIES_MAX;
            case 4 -> keys ? NAME_LENGTH_MAX : VALUE_LENGTH_MAX;
            default -> -1;
        };
    }
}
