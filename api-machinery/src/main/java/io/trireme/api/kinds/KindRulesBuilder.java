package io.trireme.api.kinds;

import io.trireme.api.codec.protobuf.ShownFields;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Puts the rules of one kind together from steps; what is not said is what most kinds do. */
public final class KindRulesBuilder {
    /** Which metadata a write to the status subresource may not change. */
    public enum StatusMetadata {
        ALL_OPEN,
        LABELS_KEPT,
        OWNERS_KEPT,
        ALL_KEPT;

        /** As {@link KindRules#fieldsPutBack} has them. */
        List<String> fieldsPutBack() {
            return switch (this) {
                case ALL_OPEN -> List.of("spec");
                case LABELS_KEPT -> List.of("spec", "metadata.labels");
                case OWNERS_KEPT ->
                        List.of("spec", "metadata.deletionTimestamp", "metadata.ownerReferences");
                case ALL_KEPT -> List.of("spec", "metadata");
            };
        }
    }

    /** Adds the warnings for a new object, or for one that replaces another. */
    public interface Advice {
        void add(ObjectNode object, Optional<ObjectNode> before, Warnings warnings);
    }

    /** Checks an update; the object has been prepared. */
    public interface UpdateCheck {
        void check(ObjectNode object, ObjectNode before, Problems problems);
    }

    final List<Consumer<ObjectNode>> defaults = new ArrayList<>();
    final List<Consumer<ObjectNode>> creations = new ArrayList<>();
    final List<BiConsumer<ObjectNode, ObjectNode>> updates = new ArrayList<>();
    final List<BiConsumer<ObjectNode, Problems>> checks = new ArrayList<>();
    final List<BiConsumer<ObjectNode, Problems>> createChecks = new ArrayList<>();
    final List<UpdateCheck> updateChecks = new ArrayList<>();
    final List<UpdateCheck> statusChecks = new ArrayList<>();
    final List<Advice> advice = new ArrayList<>();
    BiConsumer<ObjectNode, Warnings> statusAdvice = (_, _) -> {};
    Consumer<ObjectNode> emptyFields = _ -> {};
    Function<String, List<String>> nameRule = NameRules.SUBDOMAIN;
    List<String> generationFields = List.of();
    StatusMetadata statusMetadata = StatusMetadata.ALL_OPEN;
    final List<BiConsumer<ObjectNode, ObjectNode>> statusUpdates = new ArrayList<>();
    boolean hasGeneration;
    boolean hasStatus;
    boolean statusSetOnCreate;
    boolean updateMayCreate;
    boolean updateMayOverwrite = true;
    boolean gracefulDelete;
    boolean orphansDependents;
    final SortedMap<String, KindRules> subresources = new TreeMap<>();
    List<String> fieldsPutBack = List.of("status");
    boolean ownsWhatIsPutBack;
    boolean unqualifiedFinalizers;

    /** Fields that are written even when empty; applied before the defaults. */
    public KindRulesBuilder emptyFields(Consumer<ObjectNode> step) {
        emptyFields = step;
        return this;
    }

    /** As {@link #emptyFields}, taken from what is known of the kind's Go struct. */
    public KindRulesBuilder shownFields(String definition) {
        return emptyFields(ShownFields.of(definition)::fill);
    }

    public KindRulesBuilder defaults(Consumer<ObjectNode> step) {
        defaults.add(step);
        return this;
    }

    public KindRulesBuilder onCreate(Consumer<ObjectNode> step) {
        creations.add(step);
        return this;
    }

    public KindRulesBuilder onUpdate(BiConsumer<ObjectNode, ObjectNode> step) {
        updates.add(step);
        return this;
    }

    /** A check of the object alone; runs on create and on update. */
    public KindRulesBuilder check(BiConsumer<ObjectNode, Problems> check) {
        checks.add(check);
        return this;
    }

    /** A check of new objects only. */
    public KindRulesBuilder checkCreate(BiConsumer<ObjectNode, Problems> check) {
        createChecks.add(check);
        return this;
    }

    public KindRulesBuilder checkUpdate(UpdateCheck check) {
        updateChecks.add(check);
        return this;
    }

    public KindRulesBuilder checkStatusUpdate(UpdateCheck check) {
        statusChecks.add(check);
        return this;
    }

    public KindRulesBuilder warnings(Advice step) {
        advice.add(step);
        return this;
    }

    /** Warnings that are the same on create and on update. */
    public KindRulesBuilder warnings(BiConsumer<ObjectNode, Warnings> step) {
        return warnings((object, _, warnings) -> step.accept(object, warnings));
    }

    public KindRulesBuilder statusWarnings(BiConsumer<ObjectNode, Warnings> step) {
        statusAdvice = step;
        return this;
    }

    public KindRulesBuilder nameRule(Function<String, List<String>> rule) {
        nameRule = rule;
        return this;
    }

    public KindRulesBuilder onStatusUpdate(BiConsumer<ObjectNode, ObjectNode> step) {
        statusUpdates.add(step);
        return this;
    }

    /** The generation is one and stays so. */
    public KindRulesBuilder generationOne() {
        hasGeneration = true;
        return this;
    }

    /** The generation counts changes of these fields, named by dotted paths. */
    public KindRulesBuilder generation(String... fields) {
        hasGeneration = true;
        generationFields = List.of(fields);
        return this;
    }

    /** The status is written by its subresource only. */
    public KindRulesBuilder status(StatusMetadata metadata) {
        hasStatus = true;
        statusMetadata = metadata;
        return this;
    }

    /** A create may bring a status (nodes register with theirs). */
    public KindRulesBuilder statusSetOnCreate() {
        statusSetOnCreate = true;
        return this;
    }

    /** Finalizers need no path. */
    public KindRulesBuilder unqualifiedFinalizers() {
        unqualifiedFinalizers = true;
        return this;
    }

    public KindRulesBuilder updateMayCreate() {
        updateMayCreate = true;
        return this;
    }

    public KindRulesBuilder updateNeedsVersion() {
        updateMayOverwrite = false;
        return this;
    }

    public KindRulesBuilder gracefulDelete() {
        gracefulDelete = true;
        return this;
    }

    public KindRulesBuilder orphansDependents() {
        orphansDependents = true;
        return this;
    }

    /** Rules of the updates that come through a subresource of its own. */
    public KindRulesBuilder subresource(String name, KindRules rules) {
        subresources.put(name, rules);
        return this;
    }

    /** The fields that no manager comes to own by writing the object; by default the status. */
    public KindRulesBuilder fieldsPutBack(String... fields) {
        fieldsPutBack = List.of(fields);
        return this;
    }

    /** See {@link KindRules#ownsWhatIsPutBack}. */
    public KindRulesBuilder ownsWhatIsPutBack() {
        ownsWhatIsPutBack = true;
        return this;
    }

    public KindRules build() {
        return new SteppedKindRules(this);
    }

    ObjectNode emptyObject() {
        var object = JsonNodeFactory.instance.objectNode();
        emptyFields.accept(object);
        return object;
    }
}
