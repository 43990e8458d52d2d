/**
 * The archive of {@code trireme support-bundle}. Its items are an allowlist: none reads a Secret, a
 * ConfigMap, a pod's spec or the audit log, or copies a key file. All text also passes through
 * {@code Redactor}. A failed item costs only its own file.
 */
package io.trireme.machine.support;
