/** Returns the memory that a server or an agent no longer needs to the operating system. */
package io.trireme.deploy.memory;
