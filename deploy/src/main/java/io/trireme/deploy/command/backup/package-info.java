/** The commands that back up and recover. */
package io.trireme.deploy.command.backup;
