package io.trireme.apiserver.rbac;

import io.trireme.api.selector.FieldSelector;
import io.trireme.api.selector.LabelRequirement;
import io.trireme.api.selector.LabelSelector;
import io.trireme.api.status.ApiStatusException;

import java.util.List;

/**
 * The selectors of a list, watch or deletecollection, as sent (KEP-4601). One that cannot be parsed
 * has no requirements, so it never widens a user's rights.
 */
public record Selectors(String fields, String labels) {
    public static final Selectors NONE = new Selectors("", "");

    public List<FieldSelector.Requirement> fieldRequirements() {
        try {
            return FieldSelector.parse(fields).requirements();
        } catch (ApiStatusException _) {
            return List.of();
        }
    }

    public List<LabelRequirement> labelRequirements() {
        try {
            return LabelSelector.parse(labels).requirements();
        } catch (ApiStatusException _) {
            return List.of();
        }
    }
}
