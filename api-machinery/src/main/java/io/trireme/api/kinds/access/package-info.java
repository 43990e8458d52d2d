/**
 * Kinds for access control and flow control: roles and their bindings, CertificateSigningRequests,
 * and the flow control kinds with their default objects.
 */
package io.trireme.api.kinds.access;
