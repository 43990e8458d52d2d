/** The annotations of a node's Lease that both agents and controllers read and write. Pure. */
package io.trireme.client.lease;
