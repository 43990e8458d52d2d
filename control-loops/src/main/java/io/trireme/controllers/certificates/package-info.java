/**
 * Controllers of CertificateSigningRequests. {@link ApprovalLoop} approves kubelets' requests,
 * {@link SigningLoop} signs approved requests for the {@code kubernetes.io} signers, and {@link
 * CleaningLoop} deletes old ones. Each has its own queue, keyed by request, and runs only on the
 * leader. The plans are pure. The CA's key stays behind {@link CertificateSigner}.
 */
package io.trireme.controllers.certificates;
