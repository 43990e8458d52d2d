/**
 * Certificates and private keys in PEM (RFC 7468), as found in files, kubeconfigs and objects.
 * Pure: the caller reads the text and decides what to trust.
 */
package io.trireme.api.pem;
