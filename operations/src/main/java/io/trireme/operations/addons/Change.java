package io.trireme.operations.addons;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A request to change one add-on.
 *
 * @param source where the manifests came from
 * @param manifests from {@link ManifestFiles#pack}
 * @param options of a built-in add-on. A missing one keeps its value, and an empty one is reset.
 *     Other changes have the constants below
 * @param deleteData whether pruning may delete CRDs, namespaces, claims and volumes
 */
public record Change(
        String name,
        Action action,
        String source,
        String manifests,
        Map<String, String> options,
        boolean deleteData) {
    /** Whether the plan sends the objects to the API server's dry run. */
    public static final String VALIDATE = "validate";

    /**
     * Whether the name is only that of the file or chart, and may be another add-on's by chance.
     */
    public static final String DEFAULT_NAME = "default-name";

    /** Marks a Helm release, of which the add-on stores only the directory {@code crds}. */
    public static final String HELM_NAMESPACE = "helm-namespace";

    /** The digest of the objects that Helm has deployed. It is absent while Helm runs. */
    public static final String HELM_RESULT = "helm-result";

    /** What to do with the add-on. */
    public enum Action {
        ADD,
        ENABLE,
        REMOVE,
        /** Removes the add-on and leaves its objects. */
        FORGET
    }

    /**
     * What a change would do to the cluster's objects.
     *
     * @param version of the stored add-on; empty if there is none
     * @param needed false if the add-on is stored like this already
     */
    public record Plan(
            String version, boolean needed, List<Step> steps, int unchanged, List<String> notes) {
        public boolean invalid() {
            return steps.stream().anyMatch(one -> one.action().equals(Step.INVALID));
        }
    }

    /** One line of a plan, such as {@code delete} and {@code secret web/key}. */
    public record Step(String action, String object, String remark) {
        /** The action for an object that the API server would reject. */
        public static final String INVALID = "invalid";

        static Step of(String action, ObjectRef object, String remark) {
            return new Step(action, object.toString(), remark);
        }

        static Step invalid(Manifest manifest, ObjectRef object, String reason) {
            String message = AddonStatus.Finding.of("", Health.failed(reason)).message();
            return of(INVALID, object, manifest.place() + ": " + message);
        }
    }

    /**
     * A confirmed change. Submitting it again has no effect.
     *
     * @param planned the version in the plan
     * @param version a new UUID
     */
    public record Submission(Change change, String planned, String version) {}

    public static Change add(String name, String source, String manifests, boolean deleteData) {
        return new Change(name, Action.ADD, source, manifests, Map.of(), deleteData);
    }

    public static Change enable(String name, Map<String, String> options) {
        return new Change(name, Action.ENABLE, "", "", options, false);
    }

    public static Change remove(String name, boolean keepObjects, boolean deleteData) {
        return new Change(
                name, keepObjects ? Action.FORGET : Action.REMOVE, "", "", Map.of(), deleteData);
    }

    public boolean removes() {
        return action == Action.REMOVE || action == Action.FORGET;
    }

    public Change with(String option, Object value) {
        var all = new TreeMap<>(options);
        all.put(option, value.toString());
        return new Change(name, action, source, manifests, all, deleteData);
    }

    public boolean flag(String option) {
        return Boolean.parseBoolean(options.get(option));
    }
}
