/** The commands that manage access and keys. */
package io.trireme.deploy.command.access;
