/**
 * Admission policies: evaluates the ValidatingAdmissionPolicies (KEP-3488) and
 * MutatingAdmissionPolicies (KEP-3962) of the cluster for writes. Runs on the thread of the
 * request. The first request after a change compiles them.
 */
package io.trireme.apiserver.registry.policies;
