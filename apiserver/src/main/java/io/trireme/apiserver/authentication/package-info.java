/**
 * Bearer tokens that other systems issue: JWTs of the OpenID Connect issuers in an
 * AuthenticationConfiguration, and tokens that a webhook reviews.
 *
 * <p>Tokens are checked on the request's thread. One thread rereads the configuration file, and an
 * issuer's keys are fetched on a thread of their own, so an issuer that is down delays only callers
 * whose token no known key verifies. This package alone uses Nimbus JOSE.
 */
package io.trireme.apiserver.authentication;
