/** The commands that inspect and troubleshoot a cluster. */
package io.trireme.deploy.command.inspect;
