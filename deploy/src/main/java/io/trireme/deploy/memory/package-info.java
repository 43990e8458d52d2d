/** Returns the memory that a server took for a burst of work to the operating system. */
package io.trireme.deploy.memory;
