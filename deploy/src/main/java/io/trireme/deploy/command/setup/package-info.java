/** The commands that set up machines. */
package io.trireme.deploy.command.setup;
