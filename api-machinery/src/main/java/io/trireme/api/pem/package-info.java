/**
 * Certificates and private keys in PEM (RFC 7468), as found in files, kubeconfigs and objects.
 * Pure: the caller reads the text and decides what to trust. Certificate requests are parsed with
 * Bouncy Castle; nothing else here may load it.
 */
package io.trireme.api.pem;
