/**
 * Type-checks the expressions of ValidatingAdmissionPolicies against the resources that they match,
 * and writes warnings to their status (KEP-3488). Warnings do not affect enforcement. {@link
 * io.trireme.controllers.admissionpolicystatus.TypeCheckPlan} is pure. It uses {@code
 * io.trireme.api.cel}, as the API server does.
 */
package io.trireme.controllers.admissionpolicystatus;
