/**
 * Service account tokens (JSON Web Tokens, RFC 7519) and bootstrap tokens: issuing, verification
 * and mapping to users. All classes are thread-safe. They block only to read the store, when a
 * token's bound object is not in this server's caches yet.
 *
 * <p>All servers have the same keys, so each accepts the others' tokens. A token is valid while its
 * service account and its bound pod, secret or node exist with the UIDs in the token. Bootstrap
 * tokens are not JWTs; they are stored in Secrets.
 */
package io.trireme.apiserver.tokens;
