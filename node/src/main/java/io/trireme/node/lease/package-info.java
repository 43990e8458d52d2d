/** The heartbeat that real and hollow nodes share. */
package io.trireme.node.lease;
