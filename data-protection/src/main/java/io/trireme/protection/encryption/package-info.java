/**
 * Encryption at rest: a view of the store that encrypts values in Kubernetes' formats, and the loop
 * that migrates and rotates them.
 *
 * <p>The replicated {@code Keyring} decides how each key is written, and every write of a protected
 * key compares the keyring's revision, so no server writes with a retired key. All progress is in
 * the store; no step depends on what a server remembers. The loop has the thread {@code
 * encryption}; everything else runs on its caller's.
 */
package io.trireme.protection.encryption;
