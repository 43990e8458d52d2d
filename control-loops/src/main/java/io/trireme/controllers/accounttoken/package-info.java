/**
 * Service account tokens stored in Secrets. {@link
 * io.trireme.controllers.accounttoken.TokenSecretLoop} populates the Secrets that users create and
 * deletes those whose account is gone. {@link io.trireme.controllers.accounttoken.LegacyTokenLoop}
 * cleans up unused auto-generated tokens of older clusters (KEP-2799). Both run only on the leader.
 * The signing key stays behind {@link io.trireme.controllers.accounttoken.AccountTokenSigner}.
 */
package io.trireme.controllers.accounttoken;
