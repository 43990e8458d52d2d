package io.trireme.api.kinds.storage;

import io.trireme.api.kinds.DefaultTable;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.KindRules;
import io.trireme.api.kinds.KindRulesBuilder;
import io.trireme.api.kinds.KindRulesBuilder.StatusMetadata;
import io.trireme.api.kinds.Problems;

import tools.jackson.databind.node.ObjectNode;

/** The kinds of storage.k8s.io. */
public final class StorageRules {
    private static final String STORAGE = "io.k8s.api.storage.v1.";
    private static final DefaultTable STORAGE_CLASS =
            new DefaultTable(
                    """
                    reclaimPolicy = "Delete"
                    volumeBindingMode = "Immediate"
                    """);
    private static final DefaultTable DRIVER =
            new DefaultTable(
                    """
                    spec.attachRequired = true
                    spec.podInfoOnMount = false
                    spec.storageCapacity = false
                    spec.fsGroupPolicy = "ReadWriteOnceWithFSType"
                    spec.requiresRepublish = false
                    spec.seLinuxMount = false
                    """);

    private StorageRules() {}

    public static KindRules storageClass() {
        return new KindRulesBuilder()
                .shownFields(STORAGE + "StorageClass")
                .defaults(STORAGE_CLASS::apply)
                .checkCreate(StorageCheck::storageClass)
                .warnings(StorageWarnings::storageClass)
                .checkUpdate(StorageCheck::storageClassUpdate)
                .build();
    }

    public static KindRules attributesClass() {
        return new KindRulesBuilder()
                .shownFields(STORAGE + "VolumeAttributesClass")
                .check(StorageCheck::attributesClass)
                .checkUpdate(StorageCheck::attributesClassUpdate)
                .build();
    }

    public static KindRules attachment() {
        return new KindRulesBuilder()
                .shownFields(STORAGE + "VolumeAttachment")
                .status(StatusMetadata.ALL_KEPT)
                .check(StorageCheck::attachment)
                .checkCreate(StorageCheck::attachmentCreate)
                .checkUpdate(StorageCheck::attachmentUpdate)
                .checkStatusUpdate(StorageRules::attachmentStatus)
                .updateNeedsVersion()
                .build();
    }

    private static void attachmentStatus(ObjectNode object, ObjectNode before, Problems problems) {
        StorageCheck.attachment(object, problems);
        StorageCheck.attachmentUpdate(object, before, problems);
    }

    public static KindRules driver() {
        return new KindRulesBuilder()
                .shownFields(STORAGE + "CSIDriver")
                .defaults(DRIVER::apply)
                .defaults(StorageRules::driverDefaults)
                .onUpdate(StorageRules::countChanges)
                .check(CsiCheck::driver)
                .checkUpdate(CsiCheck::driverUpdate)
                .warnings(StorageWarnings::driver)
                .updateNeedsVersion()
                .build();
    }

    private static void driverDefaults(ObjectNode driver) {
        var spec = Fields.child(driver, "spec");
        if (Fields.empty(spec, "volumeLifecycleModes")) {
            spec.putArray("volumeLifecycleModes").add("Persistent");
        }
        // A field of VolumeLimitScaling, which is off by default.
        spec.remove("preventPodSchedulingIfMissing");
    }

    /** Changes are counted, though the count begins without a number. */
    private static void countChanges(ObjectNode object, ObjectNode before) {
        if (!Fields.same(object.path("spec"), before.path("spec"))) {
            Fields.put(
                    Fields.child(object, "metadata"),
                    "generation",
                    Fields.number(before, "metadata", "generation") + 1);
        }
    }

    public static KindRules node() {
        return new KindRulesBuilder()
                .shownFields(STORAGE + "CSINode")
                .onCreate(StorageRules::storedLists)
                .onUpdate((object, _) -> storedLists(object))
                .check(CsiCheck::node)
                .checkUpdate(CsiCheck::nodeUpdate)
                .updateNeedsVersion()
                .build();
    }

    /** In protobuf, in which Kubernetes stores, a list without elements is no list. */
    private static void storedLists(ObjectNode node) {
        Fields.nullIfEmpty(Fields.child(node, "spec"), "drivers");
        Fields.objects(node, "spec", "drivers")
                .forEach(driver -> Fields.nullIfEmpty(driver, "topologyKeys"));
    }

    public static KindRules capacity() {
        return new KindRulesBuilder()
                .shownFields(STORAGE + "CSIStorageCapacity")
                .check(CsiCheck::capacity)
                .checkUpdate(CsiCheck::capacityUpdate)
                .warnings(StorageWarnings::capacity)
                .updateNeedsVersion()
                .build();
    }
}
