/**
 * Certificates and certificate requests as Kubernetes reads them from objects and peers. Pure: the
 * caller decides what to trust. Certificate requests are parsed with Bouncy Castle; nothing else
 * here may load it.
 */
package io.trireme.api.pem;
