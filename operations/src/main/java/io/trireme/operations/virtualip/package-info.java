/**
 * A server's part in announcing addresses on the local network: it is a candidate for the API's
 * virtual IP, and serves the load balancer pool to the agents. Both elections get their keys from
 * the key of the service account tokens, which all servers have.
 */
package io.trireme.operations.virtualip;
