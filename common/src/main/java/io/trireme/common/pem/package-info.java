/**
 * Certificates and keys in PEM (RFC 7468) and DER (X.690). It uses only the JDK, because Bouncy
 * Castle would stay in an agent's memory. The caller decides what to trust.
 */
package io.trireme.common.pem;
