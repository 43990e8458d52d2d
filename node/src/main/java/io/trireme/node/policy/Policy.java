package io.trireme.node.policy;

import io.trireme.api.pod.TrafficPolicy;
import io.trireme.api.pod.TrafficPolicy.Direction;

import java.util.EnumMap;
import java.util.Map;

/** One version of a NetworkPolicy. Its rules are built when it first selects a pod of this node. */
final class Policy {
    private final TrafficPolicy meaning;
    private final Map<Direction, PolicyRules> rules = new EnumMap<>(Direction.class);

    Policy(TrafficPolicy meaning) {
        this.meaning = meaning;
    }

    TrafficPolicy meaning() {
        return meaning;
    }

    /** For one thread only. */
    PolicyRules rules(Direction direction) {
        return rules.computeIfAbsent(direction, _ -> new PolicyRules(meaning, direction));
    }
}
