/**
 * A running server's certificates: renewal, reload without a restart, and the expiry metric. One
 * virtual thread polls pki-dir. Files are validated before a listener gets their content, so the
 * credential in use is always a matching pair. Established connections are not touched.
 */
package io.trireme.operations.certificates;
