package io.trireme.api.kinds.access;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.KindRules;
import io.trireme.api.kinds.KindRulesBuilder;
import io.trireme.api.kinds.KindRulesBuilder.StatusMetadata;
import io.trireme.api.kinds.NameRules;

import tools.jackson.databind.node.ObjectNode;

/**
 * Certificate signing requests: nothing of one changes but its conditions, by who approves, and its
 * certificate, by who signs. Who asks, and when a condition was set, is filled in by admission.
 */
public final class CertificateRules {
    private CertificateRules() {}

    public static KindRules signingRequest() {
        return new KindRulesBuilder()
                .emptyFields(CertificateRules::emptyFields)
                .nameRule(NameRules.PATH_SEGMENT)
                .status(StatusMetadata.ALL_OPEN)
                .fieldsPutBack("spec", "status")
                .onUpdate((object, before) -> Fields.copy(before, object, "spec"))
                .onStatusUpdate(CertificateRules::keepApproval)
                .checkCreate(CertificateCheck::create)
                .checkUpdate(CertificateCheck::update)
                .checkStatusUpdate(CertificateCheck::statusUpdate)
                .subresource("approval", approval())
                .build();
    }

    /** A signer cannot edit an approval. Validation rejects one that it adds or removes. */
    private static void keepApproval(ObjectNode object, ObjectNode before) {
        for (var type : CertificateCheck.APPROVAL) {
            var sent = CertificateCheck.ofType(object, type);
            var kept = CertificateCheck.ofType(before, type);
            for (int i = 0; sent.size() == kept.size() && i < sent.size(); i++) {
                sent.get(i).removeAll().setAll(kept.get(i));
            }
        }
    }

    private static KindRules approval() {
        return new KindRulesBuilder()
                .nameRule(NameRules.PATH_SEGMENT)
                .onUpdate((object, before) -> {
                    Fields.copy(before, object, "spec");
                    Fields.copy(
                            Fields.child(before, "status"),
                            Fields.child(object, "status"),
                            "certificate");
                })
                .checkUpdate(CertificateCheck::approvalUpdate)
                .build();
    }

    private static void emptyFields(ObjectNode object) {
        var spec = Fields.child(object, "spec");
        Fields.nullIfEmpty(spec, "request");
        Fields.putIfAbsent(spec, "signerName", "");
        for (var condition : Fields.objects(Fields.child(object, "status"), "conditions")) {
            Fields.putIfAbsent(condition, "type", "");
            Fields.putIfAbsent(condition, "status", "");
        }
    }
}
