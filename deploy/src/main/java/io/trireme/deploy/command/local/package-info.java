/** The commands for a local cluster on this machine. */
package io.trireme.deploy.command.local;
