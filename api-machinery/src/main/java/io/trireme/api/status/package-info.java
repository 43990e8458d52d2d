/**
 * API errors: a {@code Status} with an HTTP code, a machine-readable reason, a message and the
 * invalid fields. Codes, reasons and messages are those of Kubernetes, because client libraries and
 * scripts depend on them.
 *
 * <p>Values are immutable. {@link ApiStatusException} carries one to the single place that builds
 * responses; no code in between discards or rewords it.
 */
package io.trireme.api.status;
