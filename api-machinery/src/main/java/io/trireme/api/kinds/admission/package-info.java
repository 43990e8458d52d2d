/**
 * The kinds of admissionregistration.k8s.io: webhooks and policies, which share their request
 * matching. {@link AdmissionRules} is the entry point.
 */
package io.trireme.api.kinds.admission;
